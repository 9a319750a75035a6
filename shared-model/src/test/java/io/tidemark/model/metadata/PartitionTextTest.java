package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class PartitionTextTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    @Test
    void healthyPartitionHasAShortText() {
        PartitionState state = PartitionState.created(ID, List.of(2, 3, 1), List.of(2, 3, 1), 2)
                .withMinimum(2, RackRule.NONE);
        assertThat(PartitionText.of(state))
                .isEqualTo("leader 2, leader epoch 0, ISR [2, 3, 1], ELR [], min ISR 2, replicas [2, 3, 1],"
                        + " partition epoch 0");
    }

    @Test
    void unusualStateIsDescribedInFull() {
        PartitionState state = new PartitionState(
                ID,
                List.of(1, 2, 3),
                List.of(),
                List.of(1, 2),
                List.of(1),
                PartitionState.NO_LEADER,
                4,
                7,
                true,
                List.of(3),
                List.of(2),
                Floor.known(100, 3, false),
                List.of(new ReplicaReport(2, ID, 10, 90, EpochHistory.EMPTY)),
                2);
        assertThat(PartitionText.of(state))
                .isEqualTo("leader none, leader epoch 4, ISR [], ELR [1, 2], min ISR 2, replicas [1, 2, 3],"
                        + " partition epoch 7, last known leader [1], adding [3], removing [2], recovering,"
                        + " floor at most offset 100 in epoch 3, unproven [broker 2: 10..90]");
    }
}
