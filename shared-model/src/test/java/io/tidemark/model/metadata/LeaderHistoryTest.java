package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the history of elections that an image derives from metadata records, for a partition with the replicas 1 to 3
 * and a min ISR of 2.
 */
@Tag("core")
class LeaderHistoryTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    private ClusterImage image = ClusterImage.EMPTY;

    private void begin(int level) {
        fold(
                new MetadataRecord.LevelFinalized(level),
                new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, ClusterImage.MIN_ISR_KEY, "2"),
                new MetadataRecord.TopicCreated("t", ID.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(ID, List.of(1, 2, 3), List.of(1, 2, 3), 1)));
    }

    private void fold(MetadataRecord... records) {
        image = image.apply(
                image.index() + 1,
                new MetadataEntry(
                        image.tip(),
                        0,
                        new MetadataEntry.Cause("Test", -1, -1, "", ""),
                        List.of(records),
                        new QuorumReply.Done()));
    }

    private void change(Integer leader, List<Integer> isr, boolean unclean, boolean longerLog) {
        fold(new PartitionChanged(
                ID, leader, isr, null, null, unclean, null, null, null, null, null, longerLog, null, 0));
    }

    private void elect(Integer leader, Integer... isr) {
        change(leader, List.of(isr), false, false);
    }

    private LeaderHistory history() {
        return image.partition(ID).history();
    }

    @Test
    void nothingIsDerivedThatAReleasedVersionCannotRead() {
        begin(MetadataLevel.LOG_COMPARISON - 1);
        elect(-1);
        elect(2, 2);
        assertThat(history()).isEqualTo(LeaderHistory.NONE);
    }

    @Test
    void newEpochsOfTheSameLeaderAreNoBreak() {
        begin(MetadataLevel.LOG_COMPARISON);
        assertThat(image.partition(ID).hasSameLeaderSince(0)).isTrue();
        for (int epoch = 1; epoch <= 20; epoch++) {
            elect(1, 1, 2);
            assertThat(image.partition(ID).hasSameLeaderSince(0)).isTrue();
        }
    }

    /** A broker may see only the last of these states. */
    @ParameterizedTest
    @ValueSource(ints = {2, PartitionState.NO_LEADER})
    void leaderThatReturnsHasHadABreak(int between) {
        begin(MetadataLevel.LOG_COMPARISON);
        elect(between, 1, 2);
        assertThat(image.partition(ID).hasSameLeaderSince(0)).isFalse();
        elect(1, 1, 2);
        elect(1, 1, 2);
        assertThat(image.partition(ID).hasSameLeaderSince(0)).isFalse();
        assertThat(image.partition(ID).hasSameLeaderSince(2)).isTrue();
    }

    @Test
    void electionsFromTheIsrOpenNoComparison() {
        begin(MetadataLevel.LOG_COMPARISON);
        elect(2, 2, 3);
        elect(2, 2, 3);
        elect(3, 3);
        assertThat(List.of(0, 1, 2, 3)).map(history()::leaderOf).containsExactly(1, 2, 2, 3);
        assertThat(history().comparedBefore()).isEqualTo(-1);
    }

    @Test
    void recordsAreUncommittedFromTheFirstElectionUntilTheIsrReachesTheMinIsr() {
        begin(MetadataLevel.LOG_COMPARISON);
        elect(-1);
        elect(1, 1);
        change(2, List.of(2), false, true);
        assertThat(history().comparedBefore()).isEqualTo(2);
        assertThat(history().gaveWaySince(1, 0)).isTrue();
        assertThat(history().lossOfIsrEpoch()).isEqualTo(3);

        elect(null, 2, 1);
        elect(null, 2);
        assertThat(history().uncommittedFrom()).isEqualTo(-1);
        assertThat(history().comparedBefore()).isEqualTo(3);
    }

    @Test
    void everyLeaderSinceALossOfTheIsrIsRemembered() {
        begin(MetadataLevel.LOG_COMPARISON);
        elect(2, 2, 3);
        assertThat(history().ledAfterLossOfIsr(2, 0)).isFalse();

        elect(-1);
        elect(3, 3);
        elect(1, 1, 3);
        elect(-1);
        elect(3, 3);
        assertThat(List.of(1, 2, 3))
                .filteredOn(broker -> history().ledAfterLossOfIsr(broker, 0))
                .containsExactly(1, 3);
        assertThat(history().ledAfterLossOfIsr(1, 4)).isFalse();
        assertThat(history().ledAfterLossOfIsr(3, 6)).isFalse();
    }

    @Test
    void lowerMinIsrMakesRecordsCommittable() {
        begin(MetadataLevel.LOG_COMPARISON);
        elect(-1);
        elect(1, 1);
        fold(new MetadataRecord.ConfigSet(ConfigResource.topic("t"), ClusterImage.MIN_ISR_KEY, "1"));
        assertThat(history().uncommittedFrom()).isEqualTo(-1);
    }

    @Test
    void uncleanElectionEndsTheComparison() {
        begin(MetadataLevel.LOG_COMPARISON);
        elect(-1);
        elect(1, 1);
        change(3, List.of(3), true, false);
        assertThat(history().comparedBefore()).isEqualTo(-1);
        assertThat(history().cleanSince(2)).isFalse();
        assertThat(history().cleanSince(3)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"5, false, -1", "5, true, -1", "6, false, 3", "6, true, 3"})
    void electionFromOutsideTheIsrOutlastsEightOthersFromLevelSixOn(int level, boolean unclean, int lastLoss) {
        begin(level);
        elect(2, 2, 3);
        assertThat(history().lastLoss()).isEqualTo(-1);

        elect(-1);
        change(3, List.of(3), unclean, false);
        change(null, List.of(1, 2, 3), false, false);
        for (int election = 0; election < 20; election++) {
            int known = election < 8 ? 3 : lastLoss;
            assertThat(history().lastLoss()).isEqualTo(known);
            assertThat(history().cleanSince(2)).isEqualTo(!unclean || known < 0);
            assertThat(history().cleanSince(3)).isTrue();
            elect(1 + election % 2, 1, 2, 3);
        }

        elect(-1);
        change(3, List.of(3), unclean, false);
        assertThat(history().lastLoss()).isEqualTo(image.partition(ID).leaderEpoch());
    }

    @Test
    void oldElectionsAreForgotten() {
        begin(MetadataLevel.LOG_COMPARISON);
        for (int epoch = 1; epoch <= 100; epoch++) {
            elect(1 + epoch % 3, 1, 2, 3);
        }
        assertThat(history().elections()).hasSize(8);
        assertThat(history().leaderOf(92)).isEqualTo(PartitionState.NO_LEADER);
        assertThat(history().leaderOf(100)).isEqualTo(2);
    }
}
