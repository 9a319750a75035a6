package io.tidemark.broker.health.hold;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SavedOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules by which the findings of the brokers become one hold (G2.20, G2.21). */
@Tag("core")
class HoldTest {
    private static final TopicId TOPIC = new TopicId(1, 2);
    private static final HoldQuery.Reader SLOW = new HoldQuery.Reader("billing", false, 40);

    private static HoldQuery.Finding replica(double diskUsed, long agedTo) {
        return new HoldQuery.Finding(null, new HoldQuery.Copy(diskUsed, agedTo), false);
    }

    private static HoldQuery.Finding reader(HoldQuery.Reader slowest) {
        return new HoldQuery.Finding(slowest, null, false);
    }

    private static long youngFrom(long... agedTo) {
        return Hold.of(Arrays.stream(agedTo).mapToObj(one -> replica(0, one)).toList(), true, agedTo.length)
                .youngFrom();
    }

    private static Hold behind(double diskUsed, boolean complete) {
        return Hold.of(List.of(replica(0.1, 70), replica(diskUsed, 70), reader(SLOW)), complete, 2);
    }

    @Test
    void aReplicaThatWasJustCopiedDoesNotDelayRetention() {
        assertThat(youngFrom(0, 100, 100)).isEqualTo(100);
    }

    @Test
    void aReplicaWhoseClockWasBehindDeletesNothing() {
        assertThat(youngFrom(100, 0, 0)).isZero();
        assertThat(youngFrom(100, 0)).isZero();
    }

    @Test
    void onlyTheReplicasThatKnowTheArrivalDecide() {
        assertThat(youngFrom(100, 100, -1)).isEqualTo(100);
        assertThat(youngFrom(-1)).isZero();
    }

    @Test
    void oneOfSeveralReplicasDecidesAloneOnlyOnAFullDisk() {
        assertThat(youngFrom(100, -1, -1)).isZero();
        assertThat(Hold.of(List.of(replica(0.79, 100)), true, 2).youngFrom()).isZero();
        assertThat(Hold.of(List.of(replica(0.8, 100)), true, 2).youngFrom()).isEqualTo(100);
        assertThat(youngFrom(100)).as("the only replica").isEqualTo(100);
    }

    @Test
    void aCoordinatorForWhichTheTopicIsDeletedKnowsNoneOfItsReaders() {
        ClusterImage there = imageWith("orders");
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        List<MetadataRecord> hiding = List.of(new MetadataRecord.TopicHidden(TOPIC, 1, "", 9));
        ClusterImage hidden = there.apply(1, new MetadataEntry(there.tip(), 1, cause, hiding, new QuorumReply.Done()));

        assertThat(Readers.areListed(TOPIC, there, there)).isTrue();
        assertThat(Readers.areListed(TOPIC, there, hidden)).isFalse();
        assertThat(Readers.areListed(TOPIC, hidden, there)).isFalse();
        HoldQuery.Finding blind = new HoldQuery.Finding(null, null, true);
        assertThat(Hold.of(List.of(replica(0, 70), blind), true, 1).unreadFrom())
                .isZero();
    }

    @Test
    void theSlowestGroupOfAllCoordinatorsCounts() {
        HoldQuery.Finding ahead = reader(new HoldQuery.Reader("jobs", true, 90));
        assertThat(Hold.of(List.of(ahead, reader(SLOW)), true, 1).unreadFrom()).isEqualTo(40);
        assertThat(Hold.of(List.of(replica(0, 0)), true, 1).unreadFrom()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void anUnknownGroupMayNeedEverything() {
        assertThat(behind(0.79, false).unreadFrom()).isZero();
    }

    @Test
    void oneFullDiskEndsTheWaitButNotTheAgeByArrival() {
        assertThat(behind(0.79, true).unreadFrom()).isEqualTo(40);
        for (boolean complete : List.of(true, false)) {
            assertThat(behind(0.8, complete).unreadFrom()).isEqualTo(Long.MAX_VALUE);
            assertThat(behind(0.8, complete).youngFrom()).isEqualTo(70);
        }
    }

    @Test
    void healthWarnsAfterAWeekOrOnAFillingDiskAfterADay() {
        assertThat(behind(0.5, true).warning("orders-0", 6 * Hold.DAY_MS)).isEmpty();
        assertThat(behind(0.5, true).warning("orders-0", 7 * Hold.DAY_MS))
                .contains("orders-0: the group billing has not finished records that arrived 7 days ago; retention and"
                        + " compaction wait, but only until a disk is 80 % full, and a disk of the partition is 50 %"
                        + " full. Let it catch up, delete its offsets, or add disk space");
        assertThat(behind(0.6, true).warning("orders-0", Hold.DAY_MS - 1)).isEmpty();
        assertThat(behind(0.6, true).warning("orders-0", Hold.DAY_MS)).isPresent();
        assertThat(behind(0.875, true).warning("orders-0", Hold.DAY_MS).orElseThrow())
                .contains("no longer wait, because a disk of the partition is 88 % full");
    }

    private static ClusterImage imageWith(String topic, MetadataRecord... more) {
        List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.TopicCreated(topic, TOPIC)));
        for (int i = 0; i < 2; i++) {
            records.add(new MetadataRecord.PartitionCreated(
                    PartitionState.created(new PartitionId(TOPIC, i), List.of(1), List.of(1), 1)));
        }
        records.addAll(List.of(more));
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        return ClusterImage.EMPTY.apply(
                0, new MetadataEntry(ClusterImage.EMPTY.tip(), 1, cause, records, new QuorumReply.Done()));
    }

    private static CommittedOffsets.Group group(String id, String type, long offset) {
        return new CommittedOffsets.Group(
                id,
                type,
                "Empty",
                false,
                true,
                List.of(new CommittedOffsets.Offset("orders", 0, offset, Long.MAX_VALUE)));
    }

    @Test
    void aRestingGroupHoldsNothingButAQueueAlwaysDoesAlsoInANewPartition() {
        ClusterImage image = imageWith("orders");
        List<CommittedOffsets.Group> groups = List.of(group("gone", "classic", 1), group("billing", "consumer", 40));
        assertThat(Readers.slowest(image, groups, Set.of("gone"))).isEqualTo(Map.of(new PartitionId(TOPIC, 0), SLOW));
        assertThat(Readers.slowest(image, List.of(group("jobs", "share", 7)), Set.of("jobs")))
                .isEqualTo(Map.of(
                        new PartitionId(TOPIC, 0), new HoldQuery.Reader("jobs", true, 7),
                        new PartitionId(TOPIC, 1), new HoldQuery.Reader("jobs", true, 0)));
    }

    @Test
    void aGroupThatHasOnlyItsSavedOffsetHoldsForAWeekAfterTheDeletion() {
        SavedOffset saved = new SavedOffset("billing", 0, 40, -1, "", 1_000);
        ClusterImage image = imageWith("orders", new MetadataRecord.OffsetsSaved(TOPIC, List.of(saved)));
        assertThat(Readers.slowest(image, Readers.onlySaved(image, any -> true, 1_000), Set.of()))
                .isEqualTo(Map.of(new PartitionId(TOPIC, 0), SLOW));
        assertThat(Readers.onlySaved(image, any -> true, 1_001)).isEmpty();
        assertThat(Readers.onlySaved(image, any -> false, 1_000)).isEmpty();
    }

    @Test
    void everyPartitionOfTheOffsetsNeedsAnAnswer() {
        ClusterImage image = imageWith("__consumer_offsets");
        assertThat(Hold.coverAllGroups(image, List.of(Map.of(0, 0), Map.of(1, 0))))
                .isTrue();
        assertThat(Hold.coverAllGroups(image, List.of(Map.of(0, 0), Map.of()))).isFalse();
        assertThat(Hold.coverAllGroups(imageWith("orders"), List.of())).isTrue();
    }

    @Test
    void aQuestionAndItsAnswerTravelAsJson() throws IOException {
        HoldQuery query = new HoldQuery(9, List.of(new HoldQuery.Row(TOPIC.toString(), 1, -1)));
        HoldQuery.Answer answer = new HoldQuery.Answer(Map.of(3, 4), List.of(replica(0.5, 70), reader(SLOW)));
        for (Object sent : List.of(query, answer)) {
            assertThat(Mappers.lenient().readValue(Mappers.lenient().writeValueAsBytes(sent), sent.getClass()))
                    .isEqualTo(sent);
        }
    }
}
