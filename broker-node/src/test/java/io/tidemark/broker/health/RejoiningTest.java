package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which replicas of a restarted broker count as not yet back in their ISRs. */
@Tag("core")
class RejoiningTest {
    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);

    private final Rejoining second = new Rejoining(2);

    @Test
    void replicaIsMissingUntilItWasInItsIsrOnce() {
        assertThat(second.missingIn(image(List.of(1), List.of()))).isOne();
        assertThat(second.missingIn(image(List.of(1, 2), List.of()))).isZero();
        assertThat(second.missingIn(image(List.of(1), List.of()))).isZero();
    }

    @Test
    void replicaThatAReassignmentAddsIsNotMissing() {
        assertThat(second.missingIn(image(List.of(1), List.of(2)))).isZero();
    }

    private static ClusterImage image(List<Integer> isr, List<Integer> adding) {
        List<MetadataRecord> records = List.of(
                new MetadataRecord.TopicCreated("orders", new TopicId(1, 2)),
                new MetadataRecord.PartitionCreated(PartitionState.created(PARTITION, List.of(1, 2), isr, 1)),
                new MetadataRecord.PartitionChanged(
                        PARTITION, null, null, null, null, null, null, adding, null, null, null));
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        return ClusterImage.EMPTY.apply(
                0, new MetadataEntry(ClusterImage.EMPTY.tip(), 0, cause, records, new QuorumReply.Done()));
    }
}
