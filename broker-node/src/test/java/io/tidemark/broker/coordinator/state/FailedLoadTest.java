package io.tidemark.broker.coordinator.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.Scrape;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator that cannot load its partition says so, and loads it once the cause is gone, in the same epoch. */
@Tag("cluster")
class FailedLoadTest {
    private static final List<String> TOPICS = List.of("__consumer_offsets", "__transaction_state");

    @Test
    void failedLoadsAreReportedAndRetried(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of());
                Admin admin = GroupClients.admin(cluster)) {
            for (String topic : TOPICS) {
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                        .all()
                        .get();
            }
            awaitServed(admin);
            for (String topic : TOPICS) {
                cluster.onLoop(1, topic, 0, FailedLoadTest::appendAnUnreadableRecord);
            }
            cluster.stop(1);
            cluster.start(1);

            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(page(cluster, "/problems"))
                            .contains("the groups of __consumer_offsets-0 are not served: ")
                            .contains("the transactions of __transaction_state-0 are not served: "));
            assertThat(page(cluster, "/readyz")).containsPattern("\"failedCoordinators\": ?2");

            for (String topic : TOPICS) {
                cluster.onLoop(1, topic, 0, host -> host.writes().deleteRecords(1, 1_000, (error, start) -> {}));
            }
            awaitServed(admin);
            assertThat(page(cluster, "/problems")).isEmpty();
        }
    }

    /** Both coordinators know the type of the key, but cannot read the value. */
    private static void appendAnUnreadableRecord(PartitionHost host) {
        byte type = (byte) (host.name().topic().equals(TOPICS.get(0)) ? 2 : 0);
        SimpleRecord record = new SimpleRecord(new byte[] {0, type, 0, 1, 'a'}, new byte[] {0, 0});
        host.coordinator()
                .appendDecided(
                        MemoryRecords.withRecords(0, Compression.NONE, 0, record)
                                .buffer(),
                        0,
                        0);
    }

    private static void awaitServed(Admin admin) {
        Awaitility.await().atMost(BrokerCluster.PATIENCE).ignoreExceptions().untilAsserted(() -> {
            assertThat(admin.listGroups().all().get()).isEmpty();
            assertThat(admin.listTransactions().all().get()).isEmpty();
        });
    }

    private static String page(BrokerCluster cluster, String path) {
        return Scrape.get(cluster.healthPort(1), path).body();
    }
}
