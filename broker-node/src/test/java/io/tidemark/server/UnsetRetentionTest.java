package io.tidemark.server;

import static io.tidemark.server.StoredPartition.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.QuorumCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Retention and compaction on real brokers, in topics for which nobody has set their times (G2.20, G2.21). The records
 * have timestamps of last month, and a test makes them arrive long ago by dating their files back.
 */
@Tag("long")
class UnsetRetentionTest {
    private static final int RECORDS = 100;
    private static final String WEEK_MS = "604800000";

    /** Further settings of single brokers, for their next start. */
    private static final Map<Integer, Map<String, String>> OWN = new HashMap<>();

    private static TieredCluster cluster;
    private static BrokerCluster brokers;

    /** The only broker with offsets of groups, and the two others. */
    private static int coordinator;

    private static int first;
    private static int second;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new TieredCluster(
                root,
                3,
                Map.of(
                        "offsets.topic.replication.factor", "1",
                        "offsets.topic.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "log.cleaner.backoff.ms", "100"),
                id -> OWN.getOrDefault(id, Map.of()));
        brokers = cluster.brokers();
        GroupClients.awaitCoordinators(cluster.admin());
        coordinator = GroupClients.coordinatorOf(brokers, "any").leader();
        first = coordinator % 3 + 1;
        second = first % 3 + 1;
    }

    @AfterEach
    void noBrokerHasFailed() {
        assertThat(brokers.fatal()).isEmpty();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TopicPartition create(String topic, Map<String, String> settings, Integer... replicas) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("internal.segment.bytes", "16384");
        Futures.getUnchecked(cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas))).configs(all)))
                .all());
        brokers.awaitIsr(topic, 0, replicas.length);
        brokers.awaitSameMetadata();
        return new TopicPartition(topic, 0);
    }

    /** Each record is a batch, so that all replicas begin their segments at the same offsets. */
    private static TopicPartition filled(TopicPartition partition) {
        long lastMonth = Instant.now().minus(Duration.ofDays(30)).toEpochMilli();
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of("linger.ms", 0))) {
            IntStream.range(0, RECORDS)
                    .forEach(i -> Futures.getUnchecked(producer.send(new ProducerRecord<>(
                            partition.topic(), 0, lastMonth, ("key " + i).getBytes(UTF_8), TieredCluster.value(i)))));
        }
        return partition;
    }

    private static List<Path> segments(int broker, TopicPartition partition) throws IOException {
        try (Stream<Path> files = Files.list(brokers.directory(broker).resolve(partition.toString()))) {
            return files.filter(file -> base(file) >= 0).sorted().toList();
        }
    }

    private static long base(Path segment) {
        return Segment.baseOf(segment.getFileName().toString());
    }

    /** A broker keeps small writes in memory for a moment (J13), and they date their file anew when they reach it. */
    private static void awaitWritten(int broker, TopicPartition partition) {
        eventually(() -> {
            try (FileRecords last =
                    FileRecords.open(segments(broker, partition).getLast().toFile(), false)) {
                assertThat(last.batches()).anyMatch(batch -> batch.nextOffset() == RECORDS);
            }
        });
    }

    /** Dates the segments that begin below an offset eight days back, the newest first: retention may delete at once. */
    private static void age(TopicPartition partition, long below, int... replicas) throws IOException {
        FileTime then = FileTime.from(Instant.now().minus(Duration.ofDays(8)));
        Map<Path, Long> files = new HashMap<>();
        for (int broker : replicas) {
            awaitWritten(broker, partition);
            segments(broker, partition).forEach(file -> files.put(file, base(file)));
        }
        for (Path file : files.keySet().stream()
                .filter(one -> files.get(one) < below)
                .sorted(Comparator.<Path, Long>comparing(files::get).reversed())
                .toList()) {
            Files.setLastModifiedTime(file, then);
        }
    }

    private static long start(TopicPartition partition) {
        return cluster.offset(partition, OffsetSpec.earliest());
    }

    private static void awaitStart(TopicPartition partition, long offset) {
        eventually(() -> assertThat(start(partition)).isEqualTo(offset));
    }

    private static void commit(String group, TopicPartition partition, long offset) {
        eventually(() -> assertThat(cluster.admin()
                        .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                        .all())
                .succeedsWithin(BrokerCluster.PATIENCE));
    }

    private static void change(TopicPartition partition, String key, String value) {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry(key, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        Futures.getUnchecked(cluster.admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()), List.of(change)))
                .all());
        brokers.awaitSameMetadata();
    }

    private static void awaitPage(int broker, String path, String words) {
        eventually(() ->
                assertThat(Scrape.get(brokers.healthPort(broker), path).body()).contains(words));
    }

    @Test
    void oldRecordsStayForAWeekAfterTheirArrivalUnlessSomebodySetsTheRetention() throws Exception {
        TopicPartition copy = filled(create("copy", Map.of(), first, second, coordinator));
        TopicPartition set = filled(create("set", Map.of("retention.ms", WEEK_MS), first));
        awaitStart(set, RECORDS);
        assertThat(start(copy)).isZero();

        // The leader's files alone are all old, as after a wrong clock, and those of one follower are all new.
        long third = base(segments(second, copy).get(2));
        age(copy, RECORDS, first);
        age(copy, third, second);
        awaitStart(copy, third);
        cluster.assertReads(copy, third, RECORDS);

        change(copy, "retention.ms", WEEK_MS);
        awaitStart(copy, RECORDS);
    }

    @Test
    void protectionDoesNotSetTheRetention() throws Exception {
        TopicPartition kept = filled(create("protected", Map.of("deletion.protection", "true"), first));
        long next = base(segments(first, kept).get(1));
        age(kept, next, first);
        awaitStart(kept, next);
    }

    @Test
    void retentionWaitsForAGroupAlsoAtANewLeaderButASetSizeDoesNot() throws Exception {
        TopicPartition orders = filled(create("orders", Map.of(), first, second));
        List<Path> files = segments(first, orders);
        commit("billing", orders, base(files.get(2)) + 1);
        age(orders, RECORDS, first, second);
        awaitStart(orders, base(files.get(2)));
        awaitPage(first, "/warnings", "orders-0: the group billing has not finished records that arrived 8 days ago");

        cluster.moveTo(second, orders);
        commit("billing", orders, base(files.get(3)));
        awaitStart(orders, base(files.get(3)));

        change(orders, "retention.bytes", "0");
        awaitStart(orders, RECORDS);
    }

    @Test
    void retentionWaitsForAQueue() throws Exception {
        TopicPartition jobs = filled(create("jobs", Map.of(), first));
        long unfinished = base(segments(first, jobs).get(2));
        QueueClients queue = new QueueClients(cluster.admin(), Map.of("bootstrap.servers", brokers.bootstrap()));
        queue.seek("jobs", unfinished);
        age(jobs, RECORDS, first);
        awaitStart(jobs, unfinished);
        awaitPage(first, "/warnings", "jobs-0: the queue jobs has not finished");

        queue.seek("jobs", RECORDS);
        awaitStart(jobs, RECORDS);
    }

    /** The group coordinator forgets a queue's topic at its deletion, until a worker subscribes again. */
    @Test
    void retentionWaitsForAQueueAfterItsTopicWasDeletedAndRestored() throws Exception {
        TopicPartition jobs = filled(create("undone", Map.of(), first));
        long unfinished = base(segments(first, jobs).get(2));
        new QueueClients(cluster.admin(), Map.of("bootstrap.servers", brokers.bootstrap())).seek("undone", unfinished);
        TopicId id = brokers.image().topic("undone").id();
        cluster.admin().deleteTopics(List.of("undone")).all().get();
        brokers.awaitSameMetadata();
        eventually(() ->
                assertThat(brokers.directory(first).resolve(jobs.toString())).doesNotExist());
        Deletion.Ref deletion = brokers.image().undo().deletion(id).ref();
        brokers.quorum().order(new QuorumCommand.RestoreTopic(deletion, "undone", false, 0, "test"));
        eventually(() -> assertThat(segments(first, jobs)).isNotEmpty());

        age(jobs, RECORDS, first);
        eventually(() -> assertThat(start(jobs)).isPositive());
        assertThat(start(jobs)).isEqualTo(unfinished);
    }

    /** The worker has committed in the other partition, and fails at the first record of this one. */
    @Test
    void retentionWaitsForAGroupThatHasCommittedNothingInAPartitionOfItsTopic() throws Exception {
        TopicPartition stuck = filled(create("stuck", Map.of(), first));
        cluster.admin()
                .createPartitions(Map.of("stuck", NewPartitions.increaseTo(2, List.of(List.of(first)))))
                .all()
                .get();
        brokers.awaitSameMetadata();
        Map<String, Object> keys =
                Map.of("bootstrap.servers", brokers.bootstrap(), "group.id", "failing", "enable.auto.commit", false);
        try (KafkaConsumer<byte[], byte[]> worker =
                new KafkaConsumer<>(keys, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            worker.subscribe(List.of("stuck"));
            eventually(() -> {
                worker.poll(QueueClients.POLL);
                assertThat(worker.assignment()).hasSize(2);
            });
            worker.commitSync(Map.of(new TopicPartition("stuck", 1), new OffsetAndMetadata(0)));
        }

        age(stuck, RECORDS, first);
        eventually(() -> assertThat(start(stuck) > 0
                        || Scrape.get(brokers.healthPort(first), "/warnings")
                                .body()
                                .contains("stuck-0: the group failing"))
                .isTrue());
        assertThat(start(stuck)).isZero();
    }

    @Test
    void retentionWaitsForALostCoordinatorUntilTheDiskOfAFollowerIsFull() throws Exception {
        TopicPartition events = filled(create("events", Map.of(), first, second));
        long young = base(segments(first, events).get(3));
        brokers.stop(coordinator);
        try {
            age(events, young, first, second);
            awaitPage(first, "/warnings", "events-0: a group coordinator does not answer");
            assertThat(start(events)).isZero();

            restart(second, Map.of("log.dir.reserve.bytes", String.valueOf(1L << 60)));
            awaitStart(events, young);
        } finally {
            brokers.start(coordinator);
            restart(second, Map.of());
        }
    }

    @Test
    void aShortRetentionInOneFileLeavesItUnset() throws Exception {
        restart(first, Map.of("log.retention.ms", "60000"));
        try {
            TopicPartition odd = filled(create("odd", Map.of(), first));
            long next = base(segments(first, odd).get(1));
            age(odd, next, first);
            awaitStart(odd, next);
        } finally {
            restart(first, Map.of());
        }
    }

    /** The records have timestamps of last month, so only their arrival keeps them. */
    @Test
    void aLongerRetentionInOneFileStillSparesNewRecords() throws Exception {
        restart(first, Map.of("log.retention.hours", "180"));
        try {
            TopicPartition longer = filled(create("longer", Map.of(), second));
            assertThat(start(longer)).isZero();
            long next = base(segments(second, longer).get(1));
            age(longer, next, second);
            awaitStart(longer, next);
        } finally {
            restart(first, Map.of());
        }
    }

    private static void restart(int broker, Map<String, String> settings) {
        brokers.stop(broker);
        OWN.put(broker, settings);
        brokers.start(broker);
    }

    @Test
    void objectsOfTheTierCountFromTheirArrivalUntilSomebodySetsTheRetention() throws Exception {
        TopicPartition cold = filled(cluster.create("cold", Map.of(), first));
        cluster.awaitCold(cold, RECORDS);
        cluster.assertReads(cold, 0, RECORDS);

        change(cold, "retention.ms", WEEK_MS);
        awaitStart(cold, RECORDS);
    }

    @Test
    void aTombstoneWaitsForAGroup() throws Exception {
        Map<String, String> eager = Map.of(
                "cleanup.policy", "compact",
                "min.insync.replicas", "1",
                "max.compaction.lag.ms", "100",
                "delete.retention.ms", "0");
        TopicPartition table = create("table", eager, first, second);
        commit("cache", table, 1);
        // The stopped replica holds the tombstone while it gets a horizon that is over at once.
        brokers.stop(second);
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of())) {
            byte[] key = "key".getBytes(UTF_8);
            producer.send(new ProducerRecord<>("table", key, key)).get();
            producer.send(new ProducerRecord<>("table", key, null)).get();
            awaitPage(first, "/why?topic=table&partition=0", "at offset 1 for a replica");
            change(table, "delete.retention.ms", null);
        } finally {
            brokers.start(second);
        }
        awaitPage(first, "/why?topic=table&partition=0", "at offset 1 for the groups and queues");
        assertThat(cluster.read(table, 0)).extracting(ConsumerRecord::offset).containsExactly(1L);

        commit("cache", table, 2);
        eventually(() -> assertThat(cluster.read(table, 0)).isEmpty());
    }
}
