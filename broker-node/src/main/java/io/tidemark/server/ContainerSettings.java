package io.tidemark.server;

import io.tidemark.config.CancelledSafeguards;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.References;
import io.tidemark.config.Safeguards;
import io.tidemark.config.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of a node in a container, read from the variables and mounts that Kafka's image uses.
 * {@link ContainerMain} writes them to the node's file.
 *
 * @param variables the variable that has set a key, by that key
 * @param problems the reasons why the node must not start, beside those of the values
 */
record ContainerSettings(
        Map<String, String> values, Map<String, String> variables, List<String> problems, List<String> warnings) {
    static final String MOUNTED = "mnt/shared/config/server.properties";
    private static final String SECRETS = "etc/kafka/secrets";

    private static final Pattern ON_LOOPBACK = Pattern.compile("(?i)([\\w-]+)://(localhost:|127\\.|\\[::1])");
    private static final Pattern SECRET =
            Pattern.compile("((?:listener\\.name\\.[^.]+\\.)?ssl\\.\\w+)\\.(filename|credentials)");

    /**
     * Throws ConfigException if the mounted file cannot be read.
     *
     * @param root of the container's file system
     * @param standalone the file that applies if nothing is set
     */
    static ContainerSettings read(Map<String, String> environment, Path root, Path standalone) {
        Path mounted = root.resolve(MOUNTED);
        // A file behind a closed folder or a broken link is not absent.
        boolean absent = Files.notExists(mounted, LinkOption.NOFOLLOW_LINKS);
        ContainerSettings settings = new ContainerSettings(
                absent ? new TreeMap<>() : properties(mounted), new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
        if (!absent) {
            settings.problems.addAll(readFile(mounted, CancelledSafeguards::in));
        }
        Map<String, Given> byKey = new TreeMap<>();
        new TreeMap<>(environment).forEach((name, text) -> {
            Given given = new Given(ContainerVariables.clean(name), text.strip());
            // Bitnami's image skips empty variables.
            if (!given.ofBitnami() || !given.value().isEmpty()) {
                ContainerVariables.keyOf(given.variable(), given.value())
                        .ifPresent(key -> byKey.merge(key, given, (one, other) -> settings.choose(key, one, other)));
            }
        });
        byKey.forEach((key, given) -> settings.take(key, given.variable(), given.value(), root.resolve(SECRETS)));
        settings.placeData(new ContainerVolumes(root));
        settings.complete(standalone);
        settings.placeConsole();
        return settings;
    }

    private record Given(String variable, String value) {
        boolean ofBitnami() {
            return variable.startsWith(ContainerVariables.BITNAMI);
        }
    }

    /** Of two spellings of a key, that of Kafka's image counts unless it is empty. */
    private Given choose(String key, Given one, Given other) {
        boolean first =
                other.value().isEmpty() || !one.ofBitnami() && !one.value().isEmpty();
        Given chosen = first ? one : other;
        Given dropped = first ? other : one;
        String both = chosen.variable() + " and " + dropped.variable() + " give one key different values";
        if (Safeguards.isUnmet(key, dropped.value(), chosen.value())) {
            problems.add(both + ", and the protection that the second asks for would be ignored; remove one of them");
        } else if (!dropped.value().isEmpty() && !dropped.value().equals(chosen.value())) {
            warnings.add(both + ", and the first counts");
        }
        return chosen;
    }

    private static Map<String, String> properties(Path file) {
        return readFile(file, SavedText::properties);
    }

    private interface Parser<T> {
        T parse(Path file) throws IOException;
    }

    private static <T> T readFile(Path file, Parser<T> parser) {
        try {
            return parser.parse(file);
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(file.toString(), List.of("cannot be read: " + e));
        }
    }

    private void take(String key, String variable, String value, Path secrets) {
        Matcher secret = SECRET.matcher(key);
        if (value.isEmpty() && (secret.matches() || key.endsWith("listeners"))) {
            return;
        }
        // A compose file makes an empty variable of one that its own environment lacks.
        if (value.isEmpty() && Safeguards.isOfServers(key) && Safeguards.asks(key, values.getOrDefault(key, ""))) {
            problems.add(variable + " is empty, and would turn off what " + key + " in /" + MOUNTED
                    + " asks for; remove the variable or the key");
        }
        if (secret.matches()) {
            boolean store = secret.group(2).equals("filename");
            Path file = secrets.resolve(value);
            key = secret.group(1) + (store ? ".location" : ".password");
            try {
                value = store ? file.toString() : SavedText.read(file).strip();
            } catch (SavedText.EncodingException e) {
                problems.add(variable + ": " + e.getMessage());
                return;
            } catch (IOException e) {
                // The value may be the password itself.
                problems.add(variable + " must name a file in " + secrets
                        + "; mount it, and let the container's user read it");
                return;
            }
        }
        values.put(key, value);
        variables.put(key, variable);
    }

    private void complete(Path standalone) {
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
        // Nobody outside a container reaches its loopback address.
        if (!values.getOrDefault("process.roles", "").equalsIgnoreCase("controller")) {
            values.putIfAbsent("listeners", "PLAINTEXT://:9092");
        }
    }

    /** Chooses the data directory unless a setting names it, and refuses a start that would hide data. */
    private void placeData(ContainerVolumes volumes) {
        String key = values.containsKey("log.dirs") ? "log.dirs" : "log.dir";
        if (values.containsKey(key)) {
            volumes.problemOf(variables.getOrDefault(key, ""), values.get(key)).ifPresent(problems::add);
            volumes.warningOf(values.get(key)).ifPresent(warnings::add);
        } else {
            values.put("log.dirs", volumes.usual().toString());
            volumes.problemOfUsual().ifPresent(problems::add);
        }
    }

    /** Nobody outside a container reaches its loopback address, so the console listens where its listener does. */
    private void placeConsole() {
        // The host of a listener with a reference is not known yet.
        if (!hasPrivateListener() && !References.in(values).contains("listeners")) {
            NodeConfig.unchecked(new ConfigReader(MOUNTED, values))
                    .broker()
                    .map(broker -> broker.console().listener().host())
                    .ifPresent(host -> values.putIfAbsent(ConsoleConfig.HOST, host.isEmpty() ? "0.0.0.0" : host));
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

    /** Leaves out the values, which may be secrets. */
    @Override
    public String toString() {
        return "ContainerSettings" + values.keySet();
    }
}
