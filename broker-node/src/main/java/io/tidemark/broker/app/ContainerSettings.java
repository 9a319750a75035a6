package io.tidemark.broker.app;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.config.SavedText;
import io.tidemark.config.Variables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of a node as the variables and mounts of Kafka's image give them.
 *
 * @param variables the variable that has set a key, by that key
 */
record ContainerSettings(Map<String, String> values, Map<String, String> variables) {
    private static final String MOUNTED = "mnt/shared/config/server.properties";
    private static final String SECRETS = "etc/kafka/secrets";
    private static final String DATA = "var/lib/kafka/data";
    /** Kafka's defaults. The image lacks these folders, so one that exists is a volume for the data. */
    private static final List<String> DATA_OF_KAFKA = List.of("tmp/kafka-logs", "tmp/kraft-combined-logs");

    private static final Pattern NO_KEY =
            Pattern.compile("KAFKA_(.*OPTS|VERSION|HOME|DEBUG|CLUSTER_ID|JMX_.*|(TOOLS_)?LOG4J_.*)");
    private static final Pattern ON_LOOPBACK = Pattern.compile("(?i)([\\w-]+)://(localhost:|127\\.|\\[::1])");
    private static final Pattern SECRET =
            Pattern.compile("((?:listener\\.name\\.[^.]+\\.)?ssl\\.\\w+)\\.(filename|credentials)");

    /**
     * Throws ConfigException if a file cannot be read.
     *
     * @param root of the container's file system
     * @param standalone the file that applies if nothing is set
     */
    static ContainerSettings read(Map<String, String> environment, Path root, Path standalone) {
        Path mounted = root.resolve(MOUNTED);
        ContainerSettings settings =
                new ContainerSettings(Files.exists(mounted) ? properties(mounted) : new TreeMap<>(), new TreeMap<>());
        new TreeMap<>(environment).forEach((name, value) -> {
            if (name.startsWith(Variables.PREFIX) && !NO_KEY.matcher(name).matches()) {
                settings.take(name, value, root.resolve(SECRETS));
            }
        });
        settings.complete(root, standalone);
        return settings;
    }

    private static Map<String, String> properties(Path file) {
        try {
            return SavedText.properties(file);
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(file.toString(), List.of("cannot be read: " + e));
        }
    }

    private void take(String variable, String text, Path secrets) {
        String key = Variables.keyOf(variable);
        String value = text.strip();
        Matcher secret = SECRET.matcher(key);
        if (value.isEmpty() && (secret.matches() || key.endsWith("listeners"))) {
            return;
        }
        if (secret.matches()) {
            boolean store = secret.group(2).equals("filename");
            Path file = secrets.resolve(value);
            key = secret.group(1) + (store ? ".location" : ".password");
            try {
                value = store ? file.toString() : SavedText.read(file).strip();
            } catch (IOException e) {
                throw new ConfigException(
                        variable, List.of("cannot read " + file + "; mount it, and let the container's user read it"));
            }
        }
        values.put(key, value);
        variables.put(key, variable);
    }

    private void complete(Path root, Path standalone) {
        if (!values.containsKey("log.dirs") && !values.containsKey("log.dir")) {
            values.put(
                    "log.dirs",
                    DATA_OF_KAFKA.stream()
                            .map(root::resolve)
                            .filter(Files::isDirectory)
                            .findFirst()
                            .orElse(root.resolve(DATA))
                            .toString());
        }
        if (values.containsKey("advertised.listeners")) {
            values.putIfAbsent("listeners", values.get("advertised.listeners").replaceAll("://[^,]*:", "://0.0.0.0:"));
        }
        // Each of these keys shows that the node is meant to be one of a cluster.
        if (Stream.of(
                        "process.roles",
                        "node.id",
                        "broker.id",
                        "controller.quorum.voters",
                        "controller.quorum.bootstrap.servers",
                        "zookeeper.connect")
                .noneMatch(values::containsKey)) {
            if (values.putIfAbsent("listeners", "PLAINTEXT://:9092") == null) {
                values.put("advertised.listeners", "PLAINTEXT://localhost:9092");
            }
            Map<String, String> defaults = properties(standalone);
            defaults.remove("log.dirs");
            defaults.forEach(values::putIfAbsent);
        }
        if (values.getOrDefault("process.roles", "broker").contains("broker") && !hasPrivateListener()) {
            values.putIfAbsent(ConsoleConfig.HOST, "0.0.0.0");
        }
    }

    /** The console must not offer the rights of a listener that only this container can reach. */
    private boolean hasPrivateListener() {
        String controllers = values.getOrDefault("controller.listener.names", "");
        return ON_LOOPBACK
                .matcher(values.getOrDefault("listeners", ""))
                .results()
                .anyMatch(found -> !found.group(1).equalsIgnoreCase(controllers));
    }
}
