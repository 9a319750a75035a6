package io.tidemark.broker.coordinator.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a coordinator cannot append to its internal topic in an outdated leader epoch. */
@Tag("core")
class StatePartitionsTest {
    private final FakeQuorum quorum = new FakeQuorum();

    /** Otherwise it could commit an offset for a topic that the next coordinator does not know yet when it loads. */
    @Test
    void b23_nothingIsAppendedOnceTheMetadataHasAnotherLeaderEpoch() {
        PartitionId id = new PartitionId(new TopicId(5, 5), 0);
        quorum.apply(
                new MetadataRecord.TopicCreated("states", id.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(id, List.of(1, 2), List.of(1, 2), 1)));
        StatePartitions partitions = new StatePartitions("states", quorum, null);
        assertThat(partitions.appendEpoch(0)).isEqualTo(StatePartitions.NOT_ELECTED);
        int epoch = quorum.get().partition(id).leaderEpoch();
        partitions.startLoading(0, epoch);
        assertThat(partitions.appendEpoch(0)).isEqualTo(epoch);
        quorum.apply(new MetadataRecord.PartitionChanged(id, 2, null, null, null, null, null, null, null, null, null));
        assertThat(partitions.appendEpoch(0)).isEqualTo(StatePartitions.NOT_ELECTED);
    }
}
