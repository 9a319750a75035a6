package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.Slices;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work for all partitions of a loop takes several turns, so that it does not hold the loop (X22). */
@Tag("cluster")
class SlicedUpkeepTest extends HandDrivenBroker {
    private final List<PartitionHost> visited = new ArrayList<>();

    @BeforeEach
    void postAVisitOfAllPartitions() {
        create("t", Slices.ROWS + 1);
        publisher.publish(quorum.get());
        settle();
        loop.post(() -> loop.slices().forEachHost(visited::add));
    }

    @Test
    void eachTurnVisitsOneSlice() {
        turn();
        assertThat(visited).hasSize(Slices.ROWS);

        turn();
        assertThat(visited).containsExactlyInAnyOrderElementsOf(loop.hosts());
    }

    @Test
    void partitionThatIsRemovedMeanwhileIsLeftOut() {
        delete("t");
        publisher.publish(quorum.get());
        settle();

        assertThat(visited).hasSize(Slices.ROWS);
    }
}
