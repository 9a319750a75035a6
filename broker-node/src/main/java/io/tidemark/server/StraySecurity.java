package io.tidemark.server;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.Safeguards;
import io.tidemark.config.SavedText;
import io.tidemark.config.Variables;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds security settings (a login, TLS, ACLs or a narrower address) in places that the node would ignore: variables,
 * system properties, and the files of other images. {@link StartCheck} then refuses the start, so that no node runs
 * with less protection than its operator intended (U4.13).
 *
 * @param root of the container's file system; empty if the node starts from a file
 */
record StraySecurity(Map<String, String> environment, Map<String, String> properties, Optional<Path> root) {
    private static final String JAAS_PROPERTY = "java.security.auth.login.config";
    private static final String JMX = "com.sun.management.jmxremote.";
    private static final Pattern JAAS_OPTION = Pattern.compile("login\\.config==?([^\\s\"']+)");
    private static final Pattern PREFIX = Pattern.compile("^((kafka|cfg|tidemark|broker|server)\\.)+");

    private static final List<String> FOLDERS = List.of(
            "mnt/shared/config",
            "bitnami/kafka/config",
            "opt/bitnami/kafka/config",
            "etc/kafka",
            "etc/kafka/docker",
            "etc/kafka/kraft",
            "opt/kafka/config",
            "opt/kafka/config/kraft");
    private static final List<String> NODE_FILES =
            List.of("server.properties", "kafka.properties", "broker.properties", "controller.properties");
    private static final List<String> JAAS_FILES = List.of("kafka_jaas.conf", "kafka_server_jaas.conf");
    private static final List<String> STORES = List.of("certs/kafka.keystore.jks", "certs/kafka.keystore.pem");

    static StraySecurity ofProcess(Optional<Path> root) {
        Map<String, String> properties = new TreeMap<>();
        System.getProperties().stringPropertyNames().forEach(name -> properties.put(name, System.getProperty(name)));
        return new StraySecurity(new TreeMap<>(System.getenv()), properties, root);
    }

    /**
     * Returns a refusal for each request that the node's file does not meet.
     *
     * @param logsIn false if the node is a broker and none of its listeners has a login
     */
    List<String> problems(ConfigReader file, boolean logsIn) {
        List<String> problems = new ArrayList<>();
        environment.forEach((variable, value) -> ignoredKey(file, variable, value)
                .filter(key -> isForNode(variable, key, value))
                .ifPresent(key -> problems.add("the variable " + variable + ignored(key))));
        properties.forEach((property, value) -> ignoredKey(file, property, value)
                .ifPresent(key -> problems.add("the option -D" + property + ignored(key))));
        Stream.concat(mounted(NODE_FILES), namedFiles())
                .distinct()
                .forEach(other -> problems.addAll(ofFile(other, file)));
        if (!file.hasKeyEndingWith("ssl.keystore.location") && !file.hasKeyEndingWith("ssl.keystore.key")) {
            mounted(STORES)
                    .forEach(store -> problems.add(store + " asks for TLS, and would be ignored; name it in"
                            + " ssl.keystore.location and give a listener TLS, or do not mount it"));
        }
        problems.addAll(ofJaas(file, logsIn));
        problems.addAll(ofJmx());
        return problems;
    }

    /** Other images take the login of the JMX port from variables. */
    private List<String> ofJmx() {
        boolean open = properties.containsKey(JMX + "port") && "false".equals(properties.get(JMX + "authenticate"));
        return environment.keySet().stream()
                .filter(variable -> open && variable.matches("(KAFKA_)?JMX_(USER|PASS|AUTH|SSL).*"))
                .filter(variable -> Safeguards.isOn(environment.get(variable)))
                .map(variable -> "the variable " + variable
                        + " would be ignored, and the JMX port would be open to everyone;" + " ask for a login with -D"
                        + JMX + "authenticate=true in KAFKA_JMX_OPTS, or remove the variable")
                .toList();
    }

    private static Optional<String> ignoredKey(ConfigReader file, String name, String value) {
        return Optional.of(PREFIX.matcher(Safeguards.dotted(name)).replaceFirst(""))
                .filter(key -> Safeguards.isOfServers(key) && Safeguards.isUnmet(key, value.strip(), file.text(key)));
    }

    /** A container has made keys of its own variables. On a machine, a variable without a prefix may be anybody's. */
    private boolean isForNode(String variable, String key, String value) {
        boolean prefixed = PREFIX.matcher(Safeguards.dotted(variable)).find();
        return root.isEmpty()
                ? prefixed
                : ContainerVariables.keyOf(ContainerVariables.clean(variable), value)
                                .isEmpty()
                        && (prefixed || !key.matches("(console|health)\\..*"));
    }

    private String ignored(String key) {
        return " asks for protection, and would be ignored; "
                + (root.isPresent()
                        ? "set " + Variables.nameOf(key) + " instead"
                        : "set " + key
                                + " in the node's file, or remove it. Only 'start --from-env' reads keys from variables");
    }

    private Stream<Path> mounted(List<String> names) {
        return root.stream()
                .flatMap(top -> FOLDERS.stream().map(top::resolve))
                .flatMap(folder -> names.stream().map(folder::resolve))
                .filter(path -> Files.isRegularFile(path) && !path.endsWith(ContainerSettings.MOUNTED));
    }

    /** Other images take the path of the node's file from a variable. */
    private Stream<Path> namedFiles() {
        return environment.keySet().stream()
                .filter(variable -> root.isPresent()
                        && variable.matches("KAFKA_((SERVER|BROKER)_)?(CONF|CONFIG|PROPERTIES)(_FILE|_PATH)?"))
                .map(variable -> new File(environment.get(variable).strip()))
                .filter(File::isFile)
                .map(File::toPath)
                .filter(path -> !path.endsWith(ContainerSettings.MOUNTED));
    }

    private static List<String> ofFile(Path other, ConfigReader file) {
        String remedy = "; mount it as /" + ContainerSettings.MOUNTED + ", or do not mount it";
        try {
            List<String> keys = SavedText.properties(other).entrySet().stream()
                    .filter(line -> Safeguards.isUnmet(line.getKey(), line.getValue(), file.text(line.getKey())))
                    .map(Map.Entry::getKey)
                    .toList();
            return keys.isEmpty()
                    ? List.of()
                    : List.of(other + " asks for protection with " + String.join(", ", keys) + ", and would be ignored"
                            + remedy);
        } catch (IOException | IllegalArgumentException e) {
            return List.of(other + " may ask for protection, but cannot be read" + remedy);
        }
    }

    private List<String> ofJaas(ConfigReader file, boolean logsIn) {
        String used = properties.get(JAAS_PROPERTY);
        if (used != null) {
            return logsIn || !isOfAServer(used)
                    ? List.of()
                    : List.of("-D" + JAAS_PROPERTY + " names the logins of a server in " + used
                            + ", but no listener has a"
                            + " login; map one to SASL_SSL or SASL_PLAINTEXT in listener.security.protocol.map, or remove"
                            + " the option");
        } else if (logsIn && file.hasKeyEndingWith("sasl.jaas.config")) {
            return List.of();
        }
        Set<String> named = new TreeSet<>();
        mounted(JAAS_FILES).forEach(path -> named.add(path.toString()));
        properties.forEach((property, value) -> {
            if (Safeguards.dotted(property).matches("java\\.security\\.(auth|login)\\..*conf.*")) {
                named.add(value);
            }
        });
        environment.forEach((variable, value) -> {
            if (root.isPresent() || variable.startsWith(Variables.PREFIX) || variable.equals("EXTRA_ARGS")) {
                JAAS_OPTION.matcher(value).results().forEach(option -> named.add(option.group(1)));
            }
        });
        return named.stream()
                .filter(StraySecurity::isOfAServer)
                .map(path -> "the logins in " + path + " would be ignored; put -D" + JAAS_PROPERTY + "=" + path
                        + " into KAFKA_OPTS and give a listener SASL, or remove what names or mounts the file")
                .toList();
    }

    /** A JAAS file may have only the logins of clients, as for ZooKeeper. One that cannot be read may have any. */
    private static boolean isOfAServer(String jaasFile) {
        try {
            return SavedText.ascii(Path.of(jaasFile.replaceFirst("^=?(file:)?", "")))
                    .replaceAll("(?s:/\\*.*?\\*/)|(?m:^\\s*//.*)", "")
                    .matches("(?si).*KafkaServer\"?\\s*\\{.*");
        } catch (IOException | IllegalArgumentException e) {
            return true;
        }
    }

    /** Leaves out the variables and properties, which may hold secrets. */
    @Override
    public String toString() {
        return "StraySecurity[hidden]";
    }
}
