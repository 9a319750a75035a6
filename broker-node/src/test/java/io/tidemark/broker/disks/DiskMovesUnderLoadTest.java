package io.tidemark.broker.disks;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Logs move between disks under load without losing a record, on real threads and files (D9). There is one broker, so
 * no other replica can make up for a loss.
 */
@Tag("cluster")
class DiskMovesUnderLoadTest {
    private static final List<String> TOPICS =
            List.of("events", "table", Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME);
    private static final int KEYS = 20;

    @TempDir
    private Path root;

    private BrokerCluster cluster;
    private Admin admin;
    private CompletableFuture<Void> load;
    private volatile boolean ending;
    private volatile int committed;

    @AfterEach
    void stop() {
        ending = true;
        admin.close();
        cluster.close();
    }

    @Test
    void logsMoveBackAndForthWhileADiskFails() throws Exception {
        start();
        for (int round = 0; round < 2; round++) {
            moveAll("a");
            moveAll("b");
        }
        await().untilAsserted(() -> assertThat(openFiles("a")).noneMatch(file -> file.matches(".*/\\d{20}\\.log.*")));

        failDuringMoves("a", "b");
        failDuringMoves("b", "b");
        until(() -> Files.exists(root.resolve("b/table-0/compaction-checkpoint")));
        ending = true;
        load.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(cluster.image().disks().of(1).disks()).allMatch(DiskState::online);
        Map<?, ?> offsets = GroupClients.committed(cluster, "consumer", "readers", "events", 1);
        cluster.kill(1);
        cluster.start(1);
        assertThat(GroupClients.committed(cluster, "consumer", "readers", "events", 1))
                .doesNotContainValue(null)
                .isEqualTo(offsets);
        assertThat(read("events"))
                .isEqualTo(IntStream.range(0, committed)
                        .boxed()
                        .collect(Collectors.toMap(String::valueOf, String::valueOf)));
        assertThat(read("table").values()).hasSize(KEYS).containsOnly("" + (committed - 1));
        assertThat(cluster.fatal()).isEmpty();
    }

    private void start() throws Exception {
        cluster = new BrokerCluster(
                root,
                1,
                1,
                Map.of(
                        "log.cleaner.backoff.ms", "100",
                        "log.scrub.interval.ms", "2000",
                        "offsets.topic.num.partitions", "1",
                        "offsets.topic.replication.factor", "1",
                        "transaction.state.log.num.partitions", "1",
                        "transaction.state.log.replication.factor", "1",
                        "transaction.state.log.min.isr", "1"),
                id -> Map.of("log.dirs", path("a") + "," + path("b")));
        admin = GroupClients.admin(cluster);
        admin.createTopics(List.of(
                        new NewTopic("events", 1, (short) 1).configs(Map.of("segment.ms", "500")),
                        new NewTopic("table", 1, (short) 1)
                                .configs(Map.of(
                                        "cleanup.policy",
                                        "compact",
                                        "segment.ms",
                                        "100",
                                        "min.cleanable.dirty.ratio",
                                        "0.01"))))
                .all()
                .get();
        load = CompletableFuture.runAsync(this::transact, task -> new Thread(task).start());
        until(() -> committed > 0);
    }

    /** Aborts every other transaction. A member of a group must receive just the others, and commits its offset. */
    private void transact() {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "load"),
                        new StringSerializer(),
                        new StringSerializer());
                KafkaConsumer<String, String> member = consumer()) {
            producer.initTransactions();
            member.subscribe(List.of("events"));
            while (!ending) {
                send(producer, "aborted");
                producer.abortTransaction();
                send(producer, "" + committed);
                producer.commitTransaction();
                List<String> received = new ArrayList<>();
                await().pollInSameThread()
                        .pollInterval(Duration.ofMillis(1))
                        .atMost(BrokerCluster.PATIENCE)
                        .until(() -> {
                            member.poll(Duration.ofMillis(100)).forEach(record -> received.add(record.value()));
                            return !received.isEmpty();
                        });
                assertThat(received).containsExactly("" + committed);
                member.commitSync();
                committed = committed + 1;
            }
        }
    }

    private static void send(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("events", value, value));
        IntStream.range(0, KEYS).forEach(key -> producer.send(new ProducerRecord<>("table", "" + key, value)));
        producer.flush();
    }

    private KafkaConsumer<String, String> consumer() {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", cluster.bootstrap(),
                        "group.id", "readers",
                        "group.protocol", "consumer",
                        "enable.auto.commit", "false",
                        "auto.offset.reset", "earliest",
                        "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private Map<String, String> read(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, String> values = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = consumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.put(record.key(), record.value()));
                        return values.containsValue("" + (committed - 1))
                                && consumer.currentLag(partition).orElse(1) == 0;
                    });
        }
        return values;
    }

    private void failDuringMoves(String target, String failing) throws Exception {
        Path identity = root.resolve(failing).resolve("meta.properties");
        order(target);
        Files.move(identity, root.resolve("away"));
        until(() -> !cluster.image().disks().of(1).disks().stream().allMatch(DiskState::online));
        await().untilAsserted(() -> assertThat(openFiles(failing)).isEmpty());
        Files.move(root.resolve("away"), identity);
        new OwnAdmin(admin)
                .setForBroker(1, OwnResource.DISK_ONLINE, path(failing))
                .get();
        moveAll(target);
    }

    private void order(String disk) throws Exception {
        admin.alterReplicaLogDirs(TOPICS.stream()
                        .collect(
                                Collectors.toMap(topic -> new TopicPartitionReplica(topic, 0, 1), topic -> path(disk))))
                .all()
                .get();
    }

    private void moveAll(String disk) throws Exception {
        order(disk);
        until(() -> TOPICS.stream()
                .allMatch(topic -> Files.exists(root.resolve(disk).resolve(topic + "-0"))));
        int before = committed;
        until(() -> committed > before + 2);
    }

    private void until(Callable<Boolean> condition) {
        await().atMost(BrokerCluster.PATIENCE).until(() -> {
            // Throws what has ended the load.
            load.getNow(null);
            return condition.call();
        });
    }

    private String path(String disk) {
        return root.resolve(disk).toString();
    }

    /** Only Linux tells them. */
    private List<String> openFiles(String disk) throws IOException {
        List<String> files = new ArrayList<>();
        for (File descriptor : Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
            try {
                files.add(Files.readSymbolicLink(descriptor.toPath()).toString());
            } catch (NoSuchFileException e) {
                // It was closed meanwhile.
            }
        }
        files.removeIf(file -> !file.startsWith(path(disk) + "/"));
        return files;
    }
}
