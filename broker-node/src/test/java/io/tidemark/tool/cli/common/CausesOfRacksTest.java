package io.tidemark.tool.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands blame racks only where racks are missing. */
@Tag("core")
class CausesOfRacksTest {
    @Test
    void clusterWithoutRacksIsNotSaidToLackThemIfTheUserMayNotReadTheSettings() {
        Node first = new Node(1, "localhost", 9001);
        Node second = new Node(2, "localhost", 9002);
        TopicPartitionInfo belowMinIsr =
                new TopicPartitionInfo(0, first, List.of(first, second), List.of(first), List.of(second), List.of());
        assertThat(Causes.ofReplicas(belowMinIsr, List.of(1), Causes.minIsr(Optional.empty())))
                .noneMatch(cause -> cause.contains("racks"));
    }

    @Test
    void isrInOneRackBesideAnElrLacksRacks() {
        List<Node> east = List.of(new Node(1, "a", 1, "east"), new Node(2, "b", 1, "east"));
        Node west = new Node(3, "c", 1, "west");
        TopicPartitionInfo narrow = new TopicPartitionInfo(
                0, east.get(0), List.of(east.get(0), east.get(1), west), east, List.of(west), List.of());
        assertThat(Causes.ofReplicas(narrow, List.of(1, 2), 2)).anyMatch(cause -> cause.contains("min.insync.racks"));
    }
}
