package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.ClusterView;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** DescribeTopicPartitions reports only electable replicas as eligible leader replicas (B1, R7.90). */
@Tag("core")
class DescribedElrTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    private static PartitionState withElr(List<Integer> elr, List<Integer> lastKnown, ReplicaReport... unproven) {
        return new PartitionState(
                ID,
                List.of(1, 2, 3, 4),
                List.of(),
                elr,
                lastKnown,
                -1,
                5,
                9,
                false,
                List.of(),
                List.of(),
                Floor.UNKNOWN,
                List.of(unproven),
                2);
    }

    @Test
    void elrContainsOnlyReplicasThatMayBeElected() {
        PartitionState state = withElr(
                List.of(2, 3),
                List.of(1),
                new ReplicaReport(3, ID, 0, 7, EpochHistory.EMPTY),
                ReplicaReport.nothing(4, ID));
        var described = DescribeTopicPartitionsHandler.partition(state, new ClusterView(ClusterImage.EMPTY, "L", 1));
        assertThat(described.eligibleLeaderReplicas()).containsExactly(2);
        assertThat(described.lastKnownElr()).as("3 waits, 4 is not eligible").containsExactly(3, 1);
    }

    @Test
    void elrIsUnchangedWithoutUnprovenReports() {
        PartitionState state = withElr(List.of(2, 3), List.of());
        var described = DescribeTopicPartitionsHandler.partition(state, new ClusterView(ClusterImage.EMPTY, "L", 1));
        assertThat(described.eligibleLeaderReplicas()).containsExactly(2, 3);
        assertThat(described.lastKnownElr()).isEmpty();
    }
}
