package io.tidemark.server;

import static io.tidemark.server.StoredLog.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compaction on real brokers, as clients and operators see it. */
@Tag("cluster")
class CompactedClusterTest {
    private static final TopicPartition TABLE = new TopicPartition("table", 0);
    private static final String OFFSETS = "__consumer_offsets";

    private static BrokerCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        // All groups share one log of offsets, whose content is the subject.
        cluster = new BrokerCluster(
                root,
                1,
                3,
                Map.of(
                        "health.port",
                        "0",
                        "offsets.topic.num.partitions",
                        "1",
                        "log.cleaner.backoff.ms",
                        "3600000",
                        "log.cleaner.max.compaction.lag.ms",
                        "300"));
        admin = GroupClients.admin(cluster);
        // The file's value would let no round run during the test.
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("log.cleaner.backoff.ms", "100"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    /** G0.1, G1.24, G1.35, G1.60, G1.62. */
    @Test
    void replicaThatWasAwayEndsWithTheSameKeysAndDeletionsHold() throws Exception {
        admin.createTopics(List.of(new NewTopic(TABLE.topic(), Map.of(0, List.of(1, 2, 3)))
                        .configs(Map.of("cleanup.policy", "compact", "delete.retention.ms", "1"))))
                .all()
                .get();
        cluster.awaitIsr(TABLE.topic(), 0, 3);
        write("stays=1", "deleted=1", "changes=1");
        cluster.stop(3);
        write("changes=2", "new=1", "deleted", "changes=3");
        String holder = "broker 3, which is not in the ISR, holds back the removal";
        eventually(() -> assertThat(page(1, "/warnings")).contains("table-0: " + holder, "start that broker"));
        assertThat(page(1, "/why?topic=table&partition=0")).contains("the first at offset 5 for a replica", holder);
        assertThat(page(1, "/why?topic=table&partition=0&format=json")).contains("\"settledBoundHeldBy\":3");
        // The round that has met the tombstone may have ended before the last record.
        eventually(() -> assertThat(stored(1, TABLE)).containsExactly("stays=1", "new=1", "deleted=null", "changes=3"));

        cluster.start(3);

        cluster.awaitIsr(TABLE.topic(), 0, 3);
        eventually(() -> assertThat(List.of(stored(1, TABLE), stored(2, TABLE), stored(3, TABLE)))
                .containsOnly(List.of("stays=1", "new=1", "changes=3")));
        eventually(() -> assertThat(page(1, "/warnings")).doesNotContain("table-0"));
        eventually(() -> assertThat(page(3, "/why?topic=table&partition=0"))
                .contains(
                        "bytes clean, 0 dirty, 0 in the active segment",
                        "not due: ratio 0.00 of 0.50",
                        "tombstones and markers: 0 bytes wait; every replica has compacted its log up to offset 7",
                        "compacted offsets 0 to 6"));
        assertThat(page(3, "/why?topic=table&partition=0&format=json")).contains("\"dirtyBytes\":0");
        assertThat(Scrape.metrics(cluster.healthPort(3)).get("kafka_log_logcleaner_cleaner_recopy_percent"))
                .isPositive();
    }

    /** G1.64. */
    @Test
    void groupsAreAsBeforeWhenAnotherCoordinatorLoadsTheCompactedLog() throws Exception {
        TopicPartition read = new TopicPartition("read", 0);
        GroupClients.createTopic(cluster, read.topic(), 1, 3);
        commit("classic", "upgraded", read, 30);
        commit("consumer", "upgraded", read, 60);
        commit("consumer", "deleted", read, 30);
        admin.deleteConsumerGroups(List.of("deleted")).all().get();
        commit("consumer", "downgraded", read, 10);
        commit("classic", "downgraded", read, 20);
        for (int broker : cluster.awaitIsr(OFFSETS, 0, 3).replicas()) {
            eventually(() -> assertThat(stored(broker, new TopicPartition(OFFSETS, 0)))
                    .extracting(record -> record.split("=")[0])
                    .isNotEmpty()
                    .doesNotHaveDuplicates());
        }
        int coordinator = cluster.partition(OFFSETS, 0).leader();

        cluster.stop(coordinator);
        cluster.start(coordinator);

        assertThat(committed("upgraded", read)).isEqualTo(60);
        assertThat(committed("downgraded", read)).isEqualTo(20);
        assertThat(admin.listGroups().all().get())
                .extracting(GroupListing::groupId)
                .containsExactlyInAnyOrder("upgraded", "downgraded");
        commit("consumer", "upgraded", read, 1);
    }

    private static long committed(String group, TopicPartition partition) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition)
                .offset();
    }

    private static void commit(String protocol, String group, TopicPartition partition, int last) {
        try (KafkaConsumer<String, String> consumer = GroupClients.consumer(cluster, protocol, group, "earliest")) {
            consumer.subscribe(List.of(partition.topic()));
            await().pollInSameThread()
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && !consumer.assignment().isEmpty());
            IntStream.rangeClosed(1, last)
                    .forEach(offset -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(offset))));
        }
    }

    private static void write(String... records) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "enable.idempotence", false),
                new StringSerializer(),
                new StringSerializer())) {
            for (String record : records) {
                String[] parts = record.split("=");
                producer.send(new ProducerRecord<>(TABLE.topic(), parts[0], parts.length > 1 ? parts[1] : null))
                        .get();
            }
        }
    }

    private static List<String> stored(int broker, TopicPartition partition) throws IOException {
        return StoredLog.of(cluster, broker, partition).records();
    }

    private static String page(int broker, String path) throws Exception {
        return Scrape.get(cluster.healthPort(broker), path).body();
    }
}
