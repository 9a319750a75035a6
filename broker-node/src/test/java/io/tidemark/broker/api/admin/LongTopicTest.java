package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that brokers can delete a topic whose name has the maximum length. */
@Tag("cluster")
class LongTopicTest {
    private static final String TOPIC = "t".repeat(249);

    @Test
    void runningAndRestartedBrokersDeleteATopicOfTheLongestName(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, Map.of())) {
            GroupClients.createTopic(cluster, TOPIC, 1, 2);
            GroupClients.produce(cluster, TOPIC, 1, 0, 1);
            cluster.stop(2);
            assertThat(cluster.directory(2).resolve(TOPIC + "-0")).isDirectory();
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.deleteTopics(List.of(TOPIC)).all().get();
            }
            cluster.start(2);

            for (int broker : List.of(1, 2)) {
                Awaitility.await()
                        .atMost(BrokerCluster.PATIENCE)
                        .untilAsserted(
                                () -> assertThat(cluster.directory(broker)).isDirectoryNotContaining("glob:**/ttt*"));
            }
            assertThat(cluster.fatal()).isEmpty();
        }
    }
}
