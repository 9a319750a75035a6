package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.plan.Action;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how a drill measures the time from a disk fault to the next leader. */
@Tag("cluster")
class DiskMeasuresTest {
    private static final Fault FAULT = new Fault(Action.FAIL_DISK, 1_000, 5_000, Set.of(1), "", "");

    private static Change change(long timeMs, int before, int after) {
        return new Change(0, timeMs, new TopicPartition("t", 0), led(before), led(after), "", "");
    }

    private static PartitionStateView led(int leader) {
        return new PartitionStateView(leader, 0, List.of(1, 2, 3), List.of(), List.of());
    }

    @Test
    void moveEndsWithTheNextLeader() {
        assertThat(DiskMeasures.leaderMoveMs(
                        FAULT, List.of(change(1_100, 1, -1), change(3_500, -1, 2), change(4_000, 2, 3))))
                .contains(2_500L);
    }

    @Test
    void otherChangesAreNoMove() {
        assertThat(DiskMeasures.leaderMoveMs(
                        FAULT,
                        List.of(change(900, 1, 2), change(1_100, 2, 1), change(1_200, 1, 1), change(6_000, 1, 2))))
                .isEmpty();
    }
}
