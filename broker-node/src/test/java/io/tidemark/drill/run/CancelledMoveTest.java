package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.BrokerCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
                Admins admins = new Admins(cluster.bootstrap())) {
            NewTopic orders = new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(1)));
            admins.ask(admin -> admin.createTopics(List.of(orders)).all());
            admins.reassign(ENDED, List.of(1, 2));
            cluster.awaitIsr("orders", 0, 2);
            cluster.stop(2);
            admins.reassign(STUCK, List.of(1, 2));
            cluster.awaitSameMetadata();
            assertThat(admins.moves(STUCK)).isTrue();

            admins.cancelMove(ENDED);
            admins.cancelMove(STUCK);

            cluster.awaitSameMetadata();
            assertThat(admins.moves(STUCK)).isFalse();
            assertThat(cluster.partition("orders", 0).replicas()).containsExactly(1, 2);
            assertThat(cluster.partition("orders", 1).replicas()).containsExactly(1);
        }
    }
}
