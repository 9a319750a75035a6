package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.tool.log.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk of a broker has changed the content of a segment, and reads it without an error (R6.40, R6.41). */
@Tag("long")
class DamagedPartitionTest {
    /** A client for each request would leave its connection open, and a health port accepts only 64. */
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int RECORDS = 10;
    private static final int DAMAGED = 5;
    /** Distance from the magic byte of a batch to the first byte of its first value. */
    private static final int MAGIC_BEFORE_VALUE = 51;

    /** Only clients verify the checksums of fetched records. They retry instead of reporting a wrong checksum. */
    @Test
    void undamagedReplicaLeadsAndTheLogIsReplacedIfItsRepairFails(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            int leader = filled(cluster, 3);
            Files.createDirectories(Path.of(segment(cluster, leader) + ".repair.cleaned"));
            damage(cluster, leader, 0);

            Awaitility.await("an application that is restarted whenever it fails")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> readFrom(cluster, DAMAGED).size() == RECORDS - DAMAGED);

            Awaitility.await("the copy")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> setAside(cluster, leader).size() == 1);
            PartitionState after = cluster.awaitIsr(TOPIC, 0, 3);
            assertThat(after.leader()).isNotEqualTo(leader);
            assertThat(segment(cluster, leader)).hasSameBinaryContentAs(segment(cluster, after.leader()));
            assertThat(problems(cluster, leader)).isEmpty();
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    /**
     * Damage that the broker itself found was once taken for a failed disk, and ended the broker after every start.
     */
    @Test
    void onlyCopyIsKeptAndUndamagedRecordsAreServed(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            int leader = filled(cluster, 1);
            damage(cluster, leader, MAGIC_BEFORE_VALUE);

            servesAllElse(cluster, leader);
            cluster.stop(leader);
            cluster.start(leader);
            servesAllElse(cluster, leader);
            assertThat(setAside(cluster, leader)).isEmpty();

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
                admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(DAMAGED + 1)))
                        .all()
                        .get();
            }
            Awaitility.await("nothing readable is damaged")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> problems(cluster, leader).isEmpty());
        }
    }

    /** G3.1, G3.7: no client reads, and each replica needs another one. */
    @Test
    void scrubberRepairsAllReplicasWithoutAChangeOfRoles(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(
                root,
                1,
                3,
                Map.of(
                        "log.scrub.interval.ms",
                        "1000",
                        "log.roll.ms",
                        "2000",
                        "log.retention.check.interval.ms",
                        "200"))) {
            filled(cluster, 3);
            PartitionState before = cluster.partition(TOPIC, 0);
            Map<Integer, byte[]> written = new HashMap<>();
            for (int broker : before.replicas()) {
                Awaitility.await("a roll")
                        .atMost(BrokerCluster.PATIENCE)
                        .until(() -> page(cluster, broker, "/why?topic=orders&partition=0")
                                .contains("closed segments checked since"));
                written.put(broker, Files.readAllBytes(segment(cluster, broker)));
            }
            for (int broker : before.replicas()) {
                flip(segment(cluster, broker), value(broker - 1), 0);
            }
            for (int broker : before.replicas()) {
                Awaitility.await()
                        .atMost(BrokerCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(page(cluster, broker, "/metrics"))
                                .contains("tidemark_log_scrubber_repairedsegments 1"));
                assertThat(segment(cluster, broker)).hasBinaryContent(written.get(broker));
            }
            assertThat(cluster.partition(TOPIC, 0)).isEqualTo(before);
        }
    }

    /** G3.9. */
    @Test
    void operatorSkipsOnlyRecordsThatNoReplicaHas(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, Map.of("replica.lag.time.max.ms", "5000"))) {
            filled(cluster, 2);
            damage(cluster, 1, 0);
            damage(cluster, 2, 0);
            flip(segment(cluster, 2), value(1), 0);
            assertThat(tool(cluster, 1, "repair orders 0"))
                    .contains(
                            "broker 2: cannot read offset 5 (75 bytes, after a record of ",
                            "skip orders 0 5 5 --reason");
            assertThat(tool(cluster, 1, "skip orders 0 5 6 --reason x"))
                    .contains("nothing was skipped: broker 1 can read offset 6");
            assertThat(tool(cluster, 1, "skip orders 7 5 5 --reason x")).contains("topic orders has no partition 7");
            assertThat(tool(cluster, 2, "skip orders 0 5 5")).contains("--reason");
            assertThat(tool(cluster, 0, "skip orders 0 5 5 --reason x")).contains("consumers continue at offset 6");

            assertThat(segment(cluster, 1)).hasSameBinaryContentAs(segment(cluster, 2));
            List<Long> offsets = new ArrayList<>();
            try (KafkaConsumer<String, String> consumer = consumer(cluster, 0)) {
                Awaitility.await()
                        .pollInSameThread()
                        .atMost(BrokerCluster.PATIENCE)
                        .until(() -> {
                            consumer.poll(Duration.ofMillis(200)).forEach(record -> offsets.add(record.offset()));
                            return offsets.contains(9L);
                        });
            }
            assertThat(offsets).containsExactly(0L, 1L, 2L, 3L, 4L, 6L, 7L, 8L, 9L);
        }
    }

    /** G3.7: the new leader meets the damage while it loads the groups. */
    @Test
    void coordinatorWaitsForTheRepairOfItsLog(@TempDir Path root) throws Exception {
        String offsets = "__consumer_offsets";
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            filled(cluster, 3);
            admin.alterConsumerGroupOffsets("readers", Map.of(PARTITION, new OffsetAndMetadata(7, "noted")))
                    .all()
                    .get();
            int index = GroupClients.offsetsPartition(cluster, "readers");
            PartitionState state = cluster.awaitIsr(offsets, index, 3);
            int next = state.replicas().get(1);
            Path file = cluster.directory(next).resolve(offsets + "-" + index + "/00000000000000000000.log");
            flip(file, "noted", 0);

            cluster.stop(state.leader());

            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(PARTITION)
                            .metadata())
                    .isEqualTo("noted");
            assertThat(cluster.partition(offsets, index).leader()).isEqualTo(next);
        }
    }

    /** Runs {@code tidemark log} against brokers 1 and 2, checks its exit status and returns its output. */
    static String tool(BrokerCluster cluster, int status, String command) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        List<QuorumVoter> brokers = Stream.of(cluster.bootstrap().split(",", -1))
                .map(address -> QuorumVoter.parseList("1@" + address).getFirst())
                .toList();
        List<QuorumVoter> health =
                QuorumVoter.parseList("1@127.0.0.1:" + cluster.healthPort(1) + ",2@127.0.0.1:" + cluster.healthPort(2));
        ResolvedCluster resolved =
                new ResolvedCluster("", QuorumRpc.GRPC, List.of(), brokers, health, Optional.empty());
        assertThat(LogTool.run(Optional.of(resolved), out, out, (command + " --timeout 60").split(" ")))
                .as("%s", bytes)
                .isEqualTo(status);
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static void servesAllElse(BrokerCluster cluster, int leader) throws Exception {
        Awaitility.await("a refusal")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> failure(cluster), problem -> problem.contains("corrupt message"));
        assertThat(readFrom(cluster, DAMAGED + 1)).hasSize(RECORDS - DAMAGED - 1);
        assertThat(problems(cluster, leader))
                .startsWith(TOPIC + "-0: offset " + DAMAGED + " cannot be read from this broker's disk: ")
                .contains("docs/operating/storage.md");
        assertThat(cluster.fatal()).isEmpty();
    }

    /** Writes a topic with one batch for each record, and returns its leader. */
    private static int filled(BrokerCluster cluster, int replicas) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            NewTopic topic = new NewTopic(TOPIC, 1, (short) replicas)
                    .configs(Map.of("min.insync.replicas", replicas > 1 ? "2" : "1"));
            admin.createTopics(List.of(topic)).all().get();
        }
        cluster.awaitIsr(TOPIC, 0, replicas);
        Map<String, Object> properties = Map.of("bootstrap.servers", cluster.bootstrap());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, 0, null, value(i))).get();
            }
        }
        return cluster.partition(TOPIC, 0).leader();
    }

    private static String value(int record) {
        return "value " + record;
    }

    private static Path segment(BrokerCluster cluster, int broker) {
        return cluster.directory(broker).resolve(TOPIC + "-0").resolve("00000000000000000000.log");
    }

    /** Changes a byte in the batch of record {@link #DAMAGED}, {@code before} bytes ahead of its value. */
    private static void damage(BrokerCluster cluster, int broker, int before) throws IOException {
        flip(segment(cluster, broker), value(DAMAGED), before);
    }

    private static void flip(Path file, String text, int before) throws IOException {
        // A journaled write reaches its segment a moment after its acknowledgement.
        StoredLog.eventually(
                () -> assertThat(file).content(StandardCharsets.ISO_8859_1).contains(text));
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text) - before] ^= 1;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }

    private static List<Path> setAside(BrokerCluster cluster, int broker) throws IOException {
        try (Stream<Path> all = Files.list(cluster.directory(broker))) {
            return all.filter(path -> path.toString().endsWith("-damaged")).toList();
        }
    }

    private static KafkaConsumer<String, String> consumer(BrokerCluster cluster, long offset) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", "reader"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(PARTITION));
        consumer.seek(PARTITION, offset);
        return consumer;
    }

    /** Returns the records that a new consumer reads from the offset to the end, or until it fails. */
    private static List<String> readFrom(BrokerCluster cluster, long offset) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(cluster, offset)) {
            while (consumer.position(PARTITION) < RECORDS) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            }
        } catch (KafkaException e) {
            return values;
        }
        assertThat(values)
                .containsExactlyElementsOf(IntStream.range((int) offset, RECORDS)
                        .mapToObj(DamagedPartitionTest::value)
                        .toList());
        return values;
    }

    /** Returns the error of a consumer that reads the damaged record; "" if there is none yet. */
    private static String failure(BrokerCluster cluster) {
        try (KafkaConsumer<String, String> consumer = consumer(cluster, DAMAGED)) {
            consumer.poll(Duration.ofSeconds(2));
            return "";
        } catch (KafkaException e) {
            return e.getMessage();
        }
    }

    private static String problems(BrokerCluster cluster, int broker) throws Exception {
        return page(cluster, broker, "/problems");
    }

    private static String page(BrokerCluster cluster, int broker, String path) throws Exception {
        URI page = URI.create("http://127.0.0.1:" + cluster.healthPort(broker) + path);
        return HTTP.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
