package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.NodeMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, each a broker and a controller, delete nothing when the clock of one is wrong by eight days (R3.18). */
@Tag("long")
class WrongClockTest {
    private static final long ERROR_MS = Duration.ofDays(8).toMillis();
    private static final String HOUR = "3600000";
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final TopicPartition OLD = new TopicPartition("old", 0);

    private record Ports(int clients, int quorum, int health) {}

    @TempDir
    Path folder;

    private final Map<Integer, Ports> ports = new TreeMap<>();
    private final Map<Integer, Process> processes = new HashMap<>();
    private Clocks clocks;
    private Admin admin;

    @AfterEach
    void end() throws InterruptedException {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void leaderThatSharesItsClockWithTheActiveControllerIsOutvoted() throws Exception {
        startCluster(3);
        int wrong = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        fill(wrong);

        clocks.jump(wrong, ERROR_MS);
        awaitWarning(wrong, "ahead of the cluster's time");
        assertNothingIsLost();
        for (int node : ports.keySet()) {
            assertThat(page(node, "/warnings").lines().filter(line -> line.contains("clock")))
                    .hasSize(node == wrong ? 1 : 0);
        }

        clocks.jump(wrong, -2 * ERROR_MS);
        awaitWarning(wrong, "behind the cluster's time");
        long beforeMs = System.currentTimeMillis();
        assertThat(write(KEPT, beforeMs).timestamp()).as("the LogAppendTime").isGreaterThan(beforeMs - 60_000);
    }

    @Test
    void onlyNodeCountsNoJumpWhileItRunsOrIsDown() throws Exception {
        startCluster(1);
        fill(1);
        admin.alterConsumerGroupOffsets("readers", Map.of(KEPT, new OffsetAndMetadata(1)))
                .all()
                .get();

        clocks.jump(1, ERROR_MS);
        awaitWarning(1, "has jumped ahead by ");
        assertNothingIsLost();

        processes.get(1).destroyForcibly().waitFor();
        clocks.jump(1, ERROR_MS);
        start(1);
        awaitWarning(1, "has jumped ahead by ");
        assertNothingIsLost();
        assertThat(admin.listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsEntry(KEPT, new OffsetAndMetadata(1));
    }

    private void startCluster(int nodes) throws Exception {
        TestSoftware.require(TestSoftware.FAKETIME);
        IntStream.rangeClosed(1, nodes)
                .forEach(id -> ports.put(id, new Ports(FreePorts.next(), FreePorts.next(), FreePorts.next())));
        clocks = new Clocks(folder, ports.keySet());
        String clusterId = Uuids.random();
        for (int node : ports.keySet()) {
            NodeDirectory.format(folder.resolve("data-" + node), clusterId, node, false);
            start(node);
        }
        ports.keySet()
                .forEach(node -> patiently().until(() -> page(node, "/readyz").contains("\"ready\":true")));
        admin = Admin.create(client());
    }

    private void start(int node) throws IOException {
        String voters = ports.entrySet().stream()
                .map(one -> one.getKey() + "@127.0.0.1:" + one.getValue().quorum())
                .collect(Collectors.joining(","));
        Path file = Files.write(
                folder.resolve(node + ".properties"),
                List.of(
                        "process.roles=broker,controller",
                        "node.id=" + node,
                        "controller.quorum.voters=" + voters,
                        "log.dirs=" + folder.resolve("data-" + node),
                        "listeners=PLAINTEXT://127.0.0.1:" + ports.get(node).clients(),
                        "health.port=" + ports.get(node).health(),
                        "log.retention.check.interval.ms=200",
                        "offsets.retention.minutes=60",
                        "offsets.retention.check.interval.ms=200",
                        "offsets.topic.num.partitions=1",
                        "offsets.topic.replication.factor=" + ports.size()));
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "-c",
                        "exec " + clocks.words() + " \"$@\"",
                        "node",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        NodeMain.class.getName(),
                        file.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(node + ".log").toFile()));
        builder.environment().put("node", String.valueOf(node));
        processes.put(node, builder.start());
    }

    /** Creates two topics that this node leads, and writes a new record. */
    private void fill(int leader) throws Exception {
        List<Integer> replicas = IntStream.concat(
                        IntStream.of(leader), ports.keySet().stream().mapToInt(id -> id))
                .distinct()
                .boxed()
                .toList();
        admin.createTopics(List.of(
                        new NewTopic(KEPT.topic(), Map.of(0, replicas))
                                .configs(Map.of("retention.ms", HOUR, "message.timestamp.type", "LogAppendTime")),
                        new NewTopic(OLD.topic(), Map.of(0, replicas)).configs(Map.of("retention.ms", HOUR))))
                .all()
                .get();
        write(KEPT, System.currentTimeMillis());
    }

    /** Records that are truly old still go, which also shows that whole rounds of retention have run. */
    private void assertNothingIsLost() throws Exception {
        for (int round = 0; round < 2; round++) {
            long old = write(OLD, System.currentTimeMillis() - ERROR_MS).offset();
            patiently().until(() -> logStart(OLD) > old);
        }
        assertThat(logStart(KEPT)).isZero();
    }

    private long logStart(TopicPartition partition) throws Exception {
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private RecordMetadata write(TopicPartition partition, long timestampMs) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(partition.topic(), 0, timestampMs, "key", "value"))
                    .get();
        }
    }

    private Map<String, Object> client() {
        return Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(1).clients());
    }

    private void awaitWarning(int node, String words) {
        patiently()
                .untilAsserted(() -> assertThat(page(node, "/warnings")).contains("the clock of node " + node, words));
    }

    private String page(int node, String path) {
        QuorumVoter address = new QuorumVoter(node, "127.0.0.1", ports.get(node).health());
        return String.valueOf(HttpProbe.askOne(address, path, 5_000).body());
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(Duration.ofSeconds(90));
    }
}
