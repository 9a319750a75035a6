package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Set;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class OffsetsToSaveTest {
    private static final TopicId ID = new TopicId(1, 2);

    /** The offsets of transactions have no topic id, so only their name and time tell their topic (R7.86). */
    @Test
    void earlierOffsetBelongsToADeletedTopicButNotToOneThatARestoreFills() {
        assertThat(topicsToSave(
                        new MetadataRecord.TopicCreated("orders", ID),
                        new MetadataRecord.TopicHidden(ID, 10, "", Long.MAX_VALUE)))
                .containsExactly(ID);
        assertThat(topicsToSave(
                        new MetadataRecord.TopicCreated(HiddenName.of(ID), ID),
                        new MetadataRecord.RestoreBegun(ID, "k", "orders", 10, "")))
                .isEmpty();
    }

    /** A jump of the only machine's clock moves the time of the metadata, but purges no topic (R3.18). */
    @Test
    void offsetsAreSavedAsLongAsTheirTopicIsHidden() {
        MetadataRecord created = new MetadataRecord.TopicCreated("orders", ID);
        MetadataRecord hidden = new MetadataRecord.TopicHidden(ID, 6, "", 7);
        assertThat(topicsToSave(created, hidden)).containsExactly(ID);
        assertThat(topicsToSave(created, hidden, new MetadataRecord.TopicRestored(ID, "other", 8)))
                .isEmpty();
    }

    private static Set<TopicId> topicsToSave(MetadataRecord... records) {
        ClusterImage image = ClusterImage.EMPTY.apply(
                0,
                new MetadataEntry(
                        -1, 10, new MetadataEntry.Cause("", -1, -1, "", ""), List.of(records), new QuorumReply.Done()));
        OffsetsToSave offsets = new OffsetsToSave(() -> image);
        offsets.see(
                CoordinatorRecord.record(
                        new OffsetCommitKey().setGroup("g").setTopic("orders"),
                        new ApiMessageAndVersion(
                                new OffsetCommitValue().setOffset(7).setCommitTimestamp(5), (short) 4)),
                1);
        offsets.marker(1, true);
        return offsets.byTopic().keySet();
    }
}
