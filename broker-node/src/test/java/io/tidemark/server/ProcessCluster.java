package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.plan.Loops;
import io.tidemark.quorum.FreePorts;
import io.tidemark.released.Release;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Three controllers and three brokers, each in a process of its own, run by scripts/cluster.sh as an operator would do
 * it.
 */
public final class ProcessCluster implements AutoCloseable {
    public static final String TOPIC = "orders";
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final Path SCRIPTS =
            Path.of("..", "scripts").toAbsolutePath().normalize();

    public final Path inventory;
    private final Path data;
    private final String bootstrap;

    /** The exit status and the output of a command. */
    public record Run(int status, String output) {}

    private ProcessCluster(Path data, Path inventory) throws Exception {
        this.data = data;
        this.inventory = inventory;
        this.bootstrap = cluster("bootstrap").output().strip();
    }

    /** Formats and starts a cluster of this build whose files are in {@code data}. */
    public static ProcessCluster start(Path data) throws Exception {
        ProcessCluster cluster = unformatted(data);
        cluster.succeeds("format");
        cluster.succeeds("up");
        return cluster;
    }

    /** Writes only the inventory, with these further lines. Draws the brokers' event loops, unless a line sets them. */
    public static ProcessCluster unformatted(Path data, String... settings) throws Exception {
        return of(data, onFreePorts(), settings);
    }

    /** Like {@link #unformatted}, with another address of this machine for all nodes. */
    static ProcessCluster onHost(Path data, String host) throws Exception {
        List<String> lines = onFreePorts();
        lines.replaceAll(line -> line.replace("127.0.0.1", host));
        return of(data, lines);
    }

    /** Like {@link #unformatted}, with only the controller 101 and the broker 1. */
    public static ProcessCluster ofOneBroker(Path data, String... settings) throws Exception {
        List<String> lines = onFreePorts();
        lines.removeIf(line -> !line.matches("(101|1)\\s.*"));
        for (String topic : List.of("offsets.topic", "transaction.state.log")) {
            lines.add("set broker " + topic + ".replication.factor=1");
        }
        lines.add("set broker transaction.state.log.min.isr=1");
        return of(Files.createDirectories(data), lines, settings);
    }

    /** Like {@link #unformatted}, with only the controller 101 and the brokers 1 and 2. */
    static ProcessCluster ofTwoBrokers(Path data, String... settings) throws Exception {
        List<String> lines = onFreePorts();
        lines.removeIf(line -> !line.matches("(101|1|2)\\s.*"));
        for (String topic : List.of("offsets.topic", "transaction.state.log")) {
            lines.add("set broker " + topic + ".replication.factor=2");
        }
        return of(data, lines, settings);
    }

    /** Returns an unformatted cluster with the seven nodes of config/two-sites.conf, but without its keys about racks. */
    public static ProcessCluster inTwoSites(Path data, String... settings) throws Exception {
        List<Integer> ports = new ArrayList<>(FreePorts.next(7));
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(SCRIPTS.resolve("../config/two-sites.conf"))) {
            if (!line.startsWith("host ") && !line.contains("min.insync.racks")) {
                lines.add(withPort(
                        line.replaceFirst("^(\\d+)(.*)10\\.\\S+(\\s+\\d+\\s+\\w+)", "$1$2 127.0.0.1$3-$1"), ports));
            }
        }
        return of(data, lines, settings);
    }

    /** Like {@link #unformatted}, with these lines of an inventory. */
    public static ProcessCluster of(Path data, List<String> lines, String... settings) throws Exception {
        if (!String.join(" ", settings).contains(Loops.KEY)) {
            TestLoops loops = new TestLoops();
            lines.replaceAll(line -> line.matches("\\d+\\s+broker\\s.*")
                    ? line + " " + Loops.KEY + "=" + loops.of(Integer.parseInt(line.split("\\s")[0]))
                    : line);
        }
        lines.addAll(List.of(settings));
        return new ProcessCluster(data, Files.write(data.resolve("six.conf"), lines));
    }

    @Override
    public void close() throws Exception {
        cluster("down");
    }

    public Run succeeds(String command) throws Exception {
        Run run = cluster(command);
        assertThat(run.status()).as(command + ": " + run.output()).isZero();
        return run;
    }

    /** Runs a command with the scripts and the jars of a release. */
    public Run succeeds(String command, Release release) throws Exception {
        Run run = run(release.script("cluster.sh"), command, release.environment());
        assertThat(run.status()).as(command + ": " + run.output()).isZero();
        return run;
    }

    /** Runs the command tidemark of this build against this cluster, and returns its output. */
    public String tidemark(String arguments) throws Exception {
        return tidemark(SCRIPTS.resolve("tidemark"), NodeClasses.environment(), arguments);
    }

    /** Runs the command tidemark of a release against this cluster, and returns its output. */
    public String tidemark(String arguments, Release release) throws Exception {
        return tidemark(release.script("tidemark"), release.environment(), arguments);
    }

    private String tidemark(Path script, Map<String, String> environment, String arguments) throws Exception {
        List<String> command = command(script, arguments);
        // The options that name the cluster follow the command's own words.
        Collections.rotate(command.subList(1, command.size()), -4);
        Run run = run(command, environment, data, 180);
        assertThat(run.status()).as(arguments + ": " + run.output()).isZero();
        return run.output();
    }

    public Run cluster(String arguments) throws IOException, InterruptedException {
        return run("cluster.sh", arguments);
    }

    /** Lets the command take up to that many seconds. */
    public Run cluster(String arguments, int seconds) throws IOException, InterruptedException {
        return run(command(SCRIPTS.resolve("cluster.sh"), arguments), NodeClasses.environment(), data, seconds);
    }

    public Run run(String script, String arguments) throws IOException, InterruptedException {
        return run(SCRIPTS.resolve(script), arguments, NodeClasses.environment());
    }

    public Run run(Path script, String arguments, Map<String, String> environment)
            throws IOException, InterruptedException {
        Map<String, String> all = new HashMap<>(environment);
        all.putIfAbsent("TIDEMARK_SECRET", data.resolve("secret").toString());
        return run(command(script, arguments), all, data, 180);
    }

    private List<String> command(Path script, String arguments) {
        List<String> command = new ArrayList<>(List.of(
                script.toString(),
                "--inventory",
                inventory.toString(),
                "--data",
                data.resolve("cluster").toString()));
        command.addAll(List.of(arguments.split(" ")));
        return command;
    }

    public static Run run(List<String> command, Map<String, String> environment, Path data, int seconds)
            throws IOException, InterruptedException {
        File output = File.createTempFile("command", ".out", data.toFile());
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output)
                .redirectInput(new File("/dev/null"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(seconds, TimeUnit.SECONDS))
                .as(command.toString())
                .isTrue();
        return new Run(process.exitValue(), Files.readString(output.toPath()));
    }

    void createTopic() throws Exception {
        try (Admin admin = admin()) {
            NewTopic topic = new NewTopic(TOPIC, 1, (short) 3).configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(topic)).all().get();
        }
        awaitFullIsr();
    }

    void awaitFullIsr() {
        Awaitility.await("full ISR")
                .atMost(PATIENCE)
                .until(() -> describe().isr().size() == 3);
    }

    public int leader() throws Exception {
        return describe().leader().id();
    }

    private TopicPartitionInfo describe() throws Exception {
        try (Admin admin = admin()) {
            return admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .get()
                    .get(TOPIC)
                    .partitions()
                    .get(0);
        }
    }

    public String bootstrap() {
        return bootstrap;
    }

    public Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    public KafkaProducer<String, String> producer() {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", bootstrap);
        properties.put("acks", "all");
        properties.put("request.timeout.ms", "2000");
        properties.put("delivery.timeout.ms", "90000");
        return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    }

    /** Returns all records of the topic's only partition by offset. */
    public Map<Long, String> read() {
        Map<Long, String> read = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
            while (consumer.position(PARTITION) < end) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    read.put(record.offset(), record.value());
                }
            }
        }
        return read;
    }

    /** Returns the lines of the default inventory with free ports. */
    public static List<String> onFreePorts() throws IOException {
        List<Integer> ports = new ArrayList<>(FreePorts.next(6));
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(SCRIPTS.resolve("../config/local-3x3.conf"))) {
            lines.add(withPort(line, ports));
        }
        return lines;
    }

    /** Replaces the port of an inventory line by the next free one. Other lines stay unchanged. */
    private static String withPort(String line, List<Integer> ports) {
        if (line.matches("\\s*\\d+\\s+(controller|broker)\\s+.*")) {
            return line.replaceFirst("\\b(19\\d\\d\\d|9092)\\b", String.valueOf(ports.remove(0)));
        }
        return line;
    }
}
