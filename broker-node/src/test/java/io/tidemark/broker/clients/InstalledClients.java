package io.tidemark.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.tidemark.broker.TestSoftware;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.slf4j.Logger;

/** Finds the clients on this machine, and their versions. */
final class InstalledClients {
    /** These clients run only if the system property {@code tidemark.clients.NAME} says where they are. */
    private static final List<String> OPTIONAL = List.of("newer-python", "newer-librdkafka");

    private static final Path PROGRAMS = Path.of("src/test/clients").toAbsolutePath();
    private static final Path DOWNLOADED = Path.of("../.clients").toAbsolutePath();
    private static final String PYTHON = System.getProperty("tidemark.clients.python", "/usr/bin/python3");
    private static final List<String> OMITTED =
            List.of(System.getProperty("tidemark.clients.omit", "").split(","));
    private static final Map<String, TestSoftware> NEEDED = Map.of(
            "java-3", TestSoftware.JAVA_3,
            "kcat", TestSoftware.KCAT,
            "confluent-kafka", TestSoftware.CONFLUENT_KAFKA,
            "kafka-python", TestSoftware.KAFKA_PYTHON,
            "kafkajs", TestSoftware.KAFKAJS,
            "sarama", TestSoftware.SARAMA);

    private InstalledClients() {}

    /** False for an optional client whose place is not given. */
    static boolean isWanted(String which) {
        return !OPTIONAL.contains(which) || !placeOf(which).isEmpty();
    }

    private static String placeOf(String which) {
        return System.getProperty("tidemark.clients." + which, "");
    }

    /** Skips the calling test if the client is missing, or if the list {@code tidemark.clients.omit} names it. */
    static RealClient require(String which) throws Exception {
        assumeFalse(OMITTED.contains(which), which + " is left out by tidemark.clients.omit");
        if (NEEDED.containsKey(which)) {
            TestSoftware.require(NEEDED.get(which));
        }
        return switch (which) {
            case "java-classic" -> new JavaClient("classic");
            case "java-consumer" -> new JavaClient("consumer");
            case "java-4" -> java(jarOf(KafkaProducer.class));
            case "java-3" -> java(DOWNLOADED.resolve("java-3/kafka-clients.jar").toFile());
            case "kcat" -> kcat("");
            case "newer-librdkafka" -> kcat(placeOf(which));
            case "confluent-kafka" -> confluentKafka();
            case "kafka-python" -> kafkaPython("");
            case "newer-python" -> kafkaPython(placeOf(which));
            case "kafkajs" -> kafkajs();
            case "sarama" -> sarama();
            default -> throw new IllegalArgumentException(which);
        };
    }

    private static RealClient java(File clients) throws IOException, URISyntaxException {
        Properties release = new Properties();
        try (JarFile jar = new JarFile(clients)) {
            release.load(jar.getInputStream(jar.getEntry("kafka/kafka-version.properties")));
        }
        return new ProgramClient(
                "Java " + release.getProperty("version"),
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        clients + File.pathSeparator + jarOf(Logger.class),
                        program("JavaTransactions.java")),
                Map.of());
    }

    private static File jarOf(Class<?> type) throws URISyntaxException {
        return new File(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Runs kcat with the librdkafka in that folder; with the system's if the name is empty. */
    private static RealClient kcat(String folder) throws Exception {
        String path = "LD_LIBRARY_PATH=" + folder;
        return new ProgramClient(
                "kcat " + version("Version ([0-9.]+).*librdkafka ([0-9.]+)", "env", path, "kcat", "-V"),
                List.of("env", path, "bash", program("kcat_client.sh")),
                Map.of());
    }

    private static RealClient confluentKafka() throws Exception {
        String print = "import confluent_kafka as c; print(c.version()[0], c.libversion()[0])";
        return new ProgramClient(
                "confluent-kafka " + version("(.*) (.*)", PYTHON, "-c", print),
                List.of(PYTHON, program("confluent_kafka_client.py")),
                Map.of());
    }

    private static RealClient kafkaPython(String folder) throws Exception {
        String path = "PYTHONPATH=" + folder;
        return new ProgramClient(
                "kafka-python " + version("(.*)", "env", path, PYTHON, "-c", "import kafka; print(kafka.__version__)"),
                List.of("env", path, PYTHON, program("kafka_python_client.py")),
                Map.of());
    }

    private static RealClient kafkajs() throws Exception {
        Path module = Path.of(System.getProperty("tidemark.clients.kafkajs", DOWNLOADED + "/node_modules/kafkajs"))
                .toAbsolutePath();
        return new ProgramClient(
                "kafkajs " + version("(.*)", "node", "-p", "require('" + module + "/package.json').version"),
                List.of("node", program("kafkajs_client.js")),
                Map.of("KAFKAJS_PATH", module.toString()));
    }

    /** Builds the program from Debian's sources of the client, without the network and without a C compiler. */
    private static RealClient sarama() throws Exception {
        String program = Path.of("target/sarama-client").toAbsolutePath().toString();
        String build = "GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 go build -o \"$0\" \"$1\""
                + " && dpkg-query --show golang-github-shopify-sarama-dev";
        return new ProgramClient(
                "sarama " + version("-dev\\s+([0-9.]+)", "sh", "-c", build, program, program("sarama_client.go")),
                List.of(program),
                Map.of());
    }

    private static String program(String name) {
        return PROGRAMS.resolve(name).toString();
    }

    /** Returns the groups of {@code pattern} in the command's output: the client's version, and that of librdkafka. */
    private static String version(String pattern, String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher matcher = Pattern.compile(pattern, Pattern.DOTALL).matcher(output.strip());
        assertThat(process.waitFor() == 0 && matcher.find())
                .as("%s must run; it printed: %s", String.join(" ", command), output)
                .isTrue();
        return matcher.groupCount() == 1 ? matcher.group(1) : matcher.group(1) + ", librdkafka " + matcher.group(2);
    }
}
