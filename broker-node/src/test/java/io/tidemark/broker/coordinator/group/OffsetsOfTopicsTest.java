package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** B23: which committed offsets a coordinator loads from its log, and in which leader epoch it appends. */
@Tag("core")
class OffsetsOfTopicsTest {
    private static final TopicId PRESENT = new TopicId(1, 2);
    private static final Uuid NO_ID = Uuid.ZERO_UUID;

    private ClusterImage image = ClusterImage.EMPTY;
    private final OffsetsOfTopics offsets = new OffsetsOfTopics(() -> image);

    private void apply(MetadataRecord... records) {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        image = image.apply(
                image.index() + 1, new MetadataEntry(image.tip(), 1, cause, List.of(records), new QuorumReply.Done()));
    }

    private static OffsetCommitKey key(String topic) {
        return new OffsetCommitKey().setGroup("g").setTopic(topic).setPartition(3);
    }

    private static CoordinatorRecord committed(String topic, Uuid topicId) {
        return CoordinatorRecord.record(
                key(topic), new ApiMessageAndVersion(new OffsetCommitValue().setTopicId(topicId), (short) 4));
    }

    @Test
    void b23_offsetOfADeletedTopicIsRemoved() {
        apply(new MetadataRecord.TopicCreated("t", PRESENT));
        CoordinatorRecord kept = committed("t", new Uuid(1, 2));
        assertThat(offsets.asOfNow(kept)).isSameAs(kept);
        assertThat(offsets.dropped()).isEmpty();
        assertThat(offsets.asOfNow(committed("t", new Uuid(7, 7)))).isEqualTo(CoordinatorRecord.tombstone(key("t")));
        assertThat(offsets.asOfNow(committed("gone", new Uuid(8, 8))))
                .isEqualTo(CoordinatorRecord.tombstone(key("gone")));
        assertThat(offsets.dropped()).containsExactlyInAnyOrder("t", "gone");
    }

    @Test
    void b23_offsetWithoutATopicIdBelongsToAnyTopicOfThatName() {
        apply(new MetadataRecord.TopicCreated("t", PRESENT));
        CoordinatorRecord kept = committed("t", NO_ID);
        assertThat(offsets.asOfNow(kept)).isSameAs(kept);
        assertThat(offsets.asOfNow(committed("gone", NO_ID))).isEqualTo(CoordinatorRecord.tombstone(key("gone")));
    }

    @Test
    void offsetThatWasReplacedLaterIsNotReportedAsDropped() {
        apply(new MetadataRecord.TopicCreated("t", PRESENT));
        offsets.asOfNow(committed("t", new Uuid(7, 7)));
        offsets.asOfNow(committed("gone", new Uuid(8, 8)));
        offsets.asOfNow(committed("t", new Uuid(1, 2)));
        CoordinatorRecord removal = CoordinatorRecord.tombstone(key("gone"));
        assertThat(offsets.asOfNow(removal)).isSameAs(removal);
        assertThat(offsets.dropped()).isEmpty();
    }

    @Test
    void groupRecordsAreKept() {
        CoordinatorRecord group = CoordinatorRecord.tombstone(new GroupMetadataKey().setGroup("g"));
        assertThat(offsets.asOfNow(group)).isSameAs(group);
    }
}
