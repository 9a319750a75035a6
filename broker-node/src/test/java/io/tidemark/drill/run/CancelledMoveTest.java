package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.drill.DrillException;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drill that kills the target of its moves cancels them, without knowing which of them have ended. */
@Tag("cluster")
class CancelledMoveTest {
    private static final TopicPartition ENDED = new TopicPartition("orders", 0);
    private static final TopicPartition STUCK = new TopicPartition("orders", 1);

    @Test
    void aStuckMoveIsUndoneAndAnEndedOneStays(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, Map.of());
                Admin admin = GroupClients.admin(cluster);
                Admins admins = new Admins(cluster.bootstrap())) {
            NewTopic orders = new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(1)));
            // A drill's client waits a second for each answer, which is too short for a request that is not repeated.
            admin.createTopics(List.of(orders)).all().get();
            admins.reassign(ENDED, List.of(1, 2));
            cluster.awaitIsr("orders", 0, 2);
            cluster.stop(2);
            admins.reassign(STUCK, List.of(1, 2));
            cluster.awaitSameMetadata();
            assertThat(moves(admins, STUCK)).isTrue();

            admins.cancelMove(ENDED);
            admins.cancelMove(STUCK);

            cluster.awaitSameMetadata();
            assertThat(moves(admins, STUCK)).isFalse();
            assertThat(cluster.partition("orders", 0).replicas()).containsExactly(1, 2);
            assertThat(cluster.partition("orders", 1).replicas()).containsExactly(1);
        }
    }

    private static boolean moves(Admins admins, TopicPartition partition) {
        return await("an answer")
                .ignoreExceptionsInstanceOf(DrillException.class)
                .until(() -> admins.moves(partition), Objects::nonNull);
    }
}
