package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a partition's MBeans follow its creation, leader change and deletion. Nothing here reads the value of a
 * metric, because that would refresh the broker's list of names.
 */
@Tag("long")
class PartitionBeansTest {
    private static final String FIRST = "beans-first";
    private static final String TOPIC = "beans-second";

    @Test
    void beansFollowCreationLeaderChangeAndDeletion(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of());
                Admin admin = GroupClients.admin(cluster)) {
            // A broker's first list of MBeans is always complete, so the topic under test comes after it.
            create(admin, FIRST);
            soon(() -> assertThat(tags(FIRST, "name")).contains("ConsumerLag"));

            create(admin, TOPIC);
            cluster.awaitIsr(TOPIC, 0, 3);
            soon(() -> assertThat(tags(TOPIC, "name")).contains("LogEndOffset", "UnderReplicated"));
            soon(() -> assertThat(tags(TOPIC, "clientId")).containsExactly("ReplicaFetcherThread-0-1"));

            cluster.stop(1);
            soon(() -> assertThat(cluster.partition(TOPIC, 0).leader()).isIn(2, 3));
            int leader = cluster.partition(TOPIC, 0).leader();
            soon(() -> assertThat(tags(TOPIC, "clientId")).containsExactly("ReplicaFetcherThread-0-" + leader));

            admin.deleteTopics(List.of(TOPIC)).all().get();
            soon(() -> assertThat(tags(TOPIC, "name")).isEmpty());
            soon(() -> assertThat(tags(FIRST, "name")).contains("LogEndOffset"));
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    private static void create(Admin admin, String name) throws Exception {
        NewTopic topic = new NewTopic(name, Map.of(0, List.of(1, 2, 3)));
        admin.createTopics(List.of(topic)).all().get();
    }

    private static void soon(ThrowingRunnable assertion) {
        await().atMost(BrokerCluster.PATIENCE).untilAsserted(assertion);
    }

    /** Returns the values of one key in the names of the partition's MBeans. */
    private static List<String> tags(String topic, String key) throws JMException {
        ObjectName pattern = new ObjectName("kafka.*:topic=" + topic + ",partition=0," + key + "=*,*");
        return ManagementFactory.getPlatformMBeanServer().queryNames(pattern, null).stream()
                .map(name -> name.getKeyProperty(key))
                .toList();
    }
}
