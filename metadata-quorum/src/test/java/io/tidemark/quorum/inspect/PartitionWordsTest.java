package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the sentences with which the metadata history explains a change of a partition. */
@Tag("core")
class PartitionWordsTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    private ClusterImage image = ClusterImage.EMPTY;

    private PartitionState fold(MetadataRecord... records) {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("Test", -1, -1, "", "");
        image = image.apply(
                image.index() + 1, new MetadataEntry(image.tip(), 0, cause, List.of(records), new QuorumReply.Done()));
        return image.partition(ID);
    }

    private PartitionState change(Integer leader, List<Integer> isr, boolean longerLog) {
        return fold(new MetadataRecord.PartitionChanged(
                ID, leader, isr, null, null, null, null, null, null, null, null, longerLog, null, 0));
    }

    /** A leader gives way to a longer log (B26). An entry's cause has the reasons of its first partitions only. */
    @Test
    void electionOfALongerLogIsNamedWithoutTheCause() {
        PartitionState created = fold(
                new MetadataRecord.LevelFinalized(MetadataLevel.LOG_COMPARISON),
                new MetadataRecord.TopicCreated("t", ID.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(ID, List.of(1, 2), List.of(1), 1)));
        PartitionState elected = change(2, List.of(2), true);
        PartitionState joined = change(null, List.of(2, 1), false);
        PartitionState back = change(1, null, false);

        assertThat(PartitionWords.change(created, elected)).contains("the longer log leads");
        assertThat(PartitionWords.brief(created, elected)).contains("the longer log leads");
        assertThat(PartitionWords.change(elected, joined)).doesNotContain("longer");
        assertThat(PartitionWords.change(joined, back)).doesNotContain("longer");
    }
}
