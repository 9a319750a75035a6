package io.tidemark.broker.coordinator.group;

import static io.tidemark.server.StoredLog.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.StoredLog;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log that a new coordinator loads grows neither with the commits nor with the cleaner's back-off (G1.64). */
@Tag("long")
class CoordinatorLoadTest {
    private static final String GROUP = "busy";
    private static final String TOPIC = "read";
    private static final int PARTITIONS = 100;
    private static final int ROUNDS = 10_000;

    /** The active segment, and a compacted one. */
    private static final long MOST_BYTES = 5 << 20;

    @Test
    void millionCommittedOffsetsLeaveOneSegmentToLoad(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("log.cleaner.backoff.ms", "3600000"))) {
            GroupClients.createTopic(cluster, TOPIC, PARTITIONS, 3);
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            try (KafkaConsumer<String, String> consumer = GroupClients.consumer(cluster, "classic", GROUP, "none")) {
                for (int round = 1; round <= ROUNDS; round++) {
                    for (int partition = 0; partition < PARTITIONS; partition++) {
                        offsets.put(new TopicPartition(TOPIC, partition), new OffsetAndMetadata(round));
                    }
                    consumer.commitSync(offsets);
                }
            }
            TopicPartition log =
                    new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, GroupClients.offsetsPartition(cluster, GROUP));

            assertNewCoordinatorHas(offsets, cluster);

            for (int broker = 1; broker <= 3; broker++) {
                StoredLog replica = StoredLog.of(cluster, broker, log);
                eventually(() -> assertThat(replica.bytes()).as("%s", replica).isLessThan(MOST_BYTES));
            }
            assertNewCoordinatorHas(offsets, cluster);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    private static void assertNewCoordinatorHas(Map<TopicPartition, OffsetAndMetadata> offsets, BrokerCluster cluster)
            throws Exception {
        int coordinator = GroupClients.coordinatorOf(cluster, GROUP).leader();
        cluster.stop(coordinator);
        assertThat(GroupClients.committed(cluster, "classic", GROUP, TOPIC, PARTITIONS))
                .isEqualTo(offsets);
        cluster.start(coordinator);
        cluster.awaitIsr(Topic.GROUP_METADATA_TOPIC_NAME, GroupClients.offsetsPartition(cluster, GROUP), 3);
    }
}
