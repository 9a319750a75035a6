package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how the report of a nearly full disk names the topics that occupy it. */
@Tag("core")
class DiskPressureTest {
    @Test
    void deletedTopicHasItsFormerName() {
        TopicId id = new TopicId(1, 1);
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                new MetadataEntry(
                        -1,
                        0,
                        new MetadataEntry.Cause("test", -1, -1, "", ""),
                        List.of(
                                new MetadataRecord.TopicCreated("orders", id),
                                new MetadataRecord.TopicHidden(id, 0, "", 1)),
                        new QuorumReply.Done()));
        assertThat(DiskPressure.known(HiddenName.of(id), image)).isEqualTo("the deleted topic orders");
        assertThat(DiskPressure.known("orders", image)).isEqualTo("orders");
    }
}
