package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.TierPointer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how leaders and followers keep in step with a cold tier that has the offsets 10 to 49, the last in epoch 5. */
@Tag("core")
class TieredLogTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
    private static final MonoTime NOW = new MonoTime(0);
    private static final int EPOCH = 9;
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final EpochHistory REMOTE = EpochHistory.of(3, 10, 5, 30);
    private static final TierPointer POINTER = pointer(10, 40, 50);
    private static final byte[] STORED = {1};

    private static TierPointer pointer(long start, long localStart, long end) {
        return new TierPointer(1, "manifest", start, end, localStart, 5, 1, 0, 0, Settlement.NONE, 0);
    }

    private static ReplicaEvent election(int leader, int epoch) {
        List<Integer> both = List.of(LEADER, FOLLOWER);
        PartitionState state = PartitionState.created(ID, both, both, leader);
        return new ReplicaEvent.MetadataChanged(state.withCopy(state.copy(), epoch), Map.of(), 0);
    }

    /** @param log the start, the local start, the end, and then each epoch with its first offset */
    private static Replica recovered(int broker, String log) {
        return recovered(broker, log, 0);
    }

    private static Replica recovered(int broker, String log, long committedBefore) {
        long[] at =
                Arrays.stream(log.split("\\D+", -1)).mapToLong(Long::parseLong).toArray();
        EpochHistory epochs = EpochHistory.of(Arrays.copyOfRange(at, 3, at.length));
        Replica replica = new Replica(
                ID,
                ReplicaSettings.defaults(broker),
                at[0],
                at[2],
                0,
                epochs,
                Facts.offsets(at[1], 0, committedBefore));
        replica.step(NOW, new ReplicaEvent.PointerMoved(POINTER));
        return replica;
    }

    private static Replica replica(int broker, String log) {
        Replica replica = recovered(broker, log);
        replica.step(NOW, election(LEADER, EPOCH));
        return replica;
    }

    private static List<Effect> offer(Replica replica, int epoch, long offset) {
        return replica.step(NOW, new ReplicaEvent.BaseOffered(epoch, offset, 10, REMOTE, STORED))
                .list();
    }

    private static ReadVerdict fetch(Replica leader, long offset, int lastEpoch) {
        return leader.read(
                NOW,
                new Fetch.OfFollower(FOLLOWER, EPOCH, offset, lastEpoch, 0, new SessionClock(), true),
                new Effects());
    }

    /** An unclean election has shortened the first log. A follower's log may only lag. */
    @ParameterizedTest
    @CsvSource({"1, 0-0-55 3:0 5:30, 55", "1, 0-0-70 3:0 5:30, 60", "2, 0-0-55 3:0 5:30, 60"})
    void copyOfTheStoreIsCompleteAtTheLeadersEndAtTheLatest(int broker, String log, long completeFrom) {
        TierPointer compacted = new TierPointer(2, "manifest", 10, 50, 40, 5, 1, 0, 0, Settlement.NONE, 60);
        Replica replica = recovered(broker, log);
        replica.step(NOW, new ReplicaEvent.PointerMoved(compacted));
        String effects = replica.step(NOW, election(LEADER, EPOCH)).list().toString();

        assertThat(replica.coldCompleteFrom(compacted)).isEqualTo(completeFrom);
        assertThat(effects.contains("lost their earlier values")).isEqualTo(completeFrom < 60);
    }

    @ParameterizedTest
    @CsvSource({
        "0-0-50 3:0 5:30,        true",
        "10-50-50 3:10 5:30,     true",
        "10-40-70 3:10 5:30 6:50, true",
        "60-60-70 6:60,          true",
        "0-0-0,                  false",
        "0-0-49 3:0 5:30,        false",
        "0-0-70 3:0,             false",
        "0-0-70 3:0 5:30 6:49,   false"
    })
    void electedReplicaLeadsOnlyWithTheLastRemoteRecord(String log, boolean leads) {
        Replica replica = replica(LEADER, log);

        assertThat(replica.leads()).isEqualTo(leads);
        assertThat(replica.awaitsBase()).isEqualTo(!leads);
        assertThat(replica.epochs().latestEpoch() == EPOCH).isEqualTo(leads);
        assertThat(replica.releasedTo(-1)).isEqualTo(leads ? 40 : 0);
    }

    @Test
    void shortLeaderServesNothingAndThenBeginsItsEpochAtTheRemoteEnd() {
        Replica leader = replica(LEADER, "0-0-20 3:0");
        assertThat(fetch(leader, 70, 5)).isEqualTo(new ReadVerdict.Refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        assertThat(offer(leader, EPOCH - 1, 50)).isEmpty();
        assertThat(offer(leader, EPOCH, 40)).isEmpty();

        assertThat(offer(leader, EPOCH, 50)).endsWith(new Effect.StartOver(STORED, 10));
        leader.step(NOW, new ReplicaEvent.LogTruncated(10, 50, 50, REMOTE));

        assertThat(leader.epochs()).isEqualTo(REMOTE.assign(EPOCH, 50));
        assertThat(fetch(leader, 70, 5)).isEqualTo(new ReadVerdict.Diverges(5, 50, 50, 10));
        assertThat(offer(leader, EPOCH, 50)).isEmpty();
    }

    /** R7.73: the other replica has deleted more than the cold tier has so far. */
    @Test
    void uncleanWinnerThatWaitsForTheBaseKeepsTheDeletionsOfTheMembers() {
        Replica leader = recovered(LEADER, "0-0-20 3:0");
        PartitionState leaderless = new PartitionState(
                ID,
                List.of(LEADER, FOLLOWER),
                List.of(),
                List.of(FOLLOWER),
                List.of(),
                PartitionState.NO_LEADER,
                EPOCH - 1,
                0,
                false,
                List.of(),
                List.of(),
                Floor.UNKNOWN,
                List.of(new ReplicaReport(FOLLOWER, ID, 45, 45, EpochHistory.EMPTY)),
                2);
        leader.step(NOW, new ReplicaEvent.MetadataChanged(leaderless, Map.of(), 0));
        leader.step(NOW, election(LEADER, EPOCH));
        offer(leader, EPOCH, 50);
        leader.step(NOW, new ReplicaEvent.LogTruncated(10, 50, 50, REMOTE));

        assertThat(leader.logStart()).isEqualTo(45);
    }

    @ParameterizedTest
    @CsvSource({"30, false", "31, true"})
    void divergedLeaderSetsAsideWhatItKnewToBeCommitted(long committed, boolean kept) {
        Replica leader = recovered(LEADER, "0-0-70 3:0", committed);
        leader.step(NOW, election(LEADER, EPOCH));

        assertThat(offer(leader, EPOCH, 50).get(0) instanceof Effect.SetAside aside && aside.offset() == 30)
                .isEqualTo(kept);
    }

    /** The leader's disk is from a snapshot. Only the follower has the committed records behind the tier (B26). */
    @ParameterizedTest
    @CsvSource({"0-0-20 3:0", "0-0-90 3:0"})
    void leaderThatContinuedBehindTheTierGivesWayToALongerLog(String snapshot) {
        Replica leader = recovered(LEADER, snapshot);
        Replica follower = recovered(FOLLOWER, "10-40-70 3:10 5:30");
        List.of(leader, follower).forEach(replica -> replica.step(NOW, electionFromTheElr()));
        assertThat(fetch(leader, 70, 5)).isInstanceOf(ReadVerdict.Refused.class);
        offer(leader, EPOCH, 50);
        leader.step(NOW, new ReplicaEvent.LogTruncated(10, 50, 50, REMOTE));
        assertThat(leader.role().waitsForSecond()).isTrue();
        assertThat(fetch(leader, 70, 5)).isEqualTo(new ReadVerdict.Diverges(5, 50, 50, 10));

        assertThat(diverge(follower)).noneMatch(Effect.Truncate.class::isInstance);
        FetchPosition claim = follower.fetchPosition(NOW);
        fetch(leader, claim.offset(), claim.lastFetchedEpoch());

        assertThat(leader.leading().state().comparison().givesWay()).isTrue();
    }

    /** A claim that the leader declines ends in a truncation (B27). */
    @ParameterizedTest
    @CsvSource({"10-40-70, true", "10-60-70, true", "10-70-70, false"})
    void followerSetsAsideOnlyIfItHasLocalRecords(String offsets, boolean kept) {
        Replica follower = recovered(FOLLOWER, offsets + " 3:10 5:30", 70);
        follower.step(NOW, electionFromTheElr());
        diverge(follower);

        List<Effect> effects = diverge(follower);

        assertThat(effects.get(0) instanceof Effect.SetAside).isEqualTo(kept);
        assertThat(effects).last().isInstanceOf(Effect.Truncate.class);
    }

    /** Answers the next fetch as a leader whose epoch begins at the remote end. */
    private static List<Effect> diverge(Replica follower) {
        long asked = follower.fetchPosition(NOW).offset();
        ReplicaEvent answer = new ReplicaEvent.FetchAnswered(
                EPOCH, asked, ErrorCode.NONE, new EpochAndOffset(5, 50), 50, 10, List.of());
        return follower.step(NOW, answer).list();
    }

    private static ReplicaEvent electionFromTheElr() {
        Map<Integer, BrokerView> brokers = Map.of(FOLLOWER, new BrokerView(FOLLOWER, -1, true));
        return new ReplicaEvent.MetadataChanged(LogComparisonTest.electedFromTheElr(EPOCH, EPOCH), brokers, 0);
    }

    @Test
    void deposedReplicaDoesNotLeadAfterALaterTruncation() {
        Replica replica = replica(LEADER, "0-0-0");
        replica.step(NOW, election(FOLLOWER, EPOCH + 1));

        replica.step(NOW, new ReplicaEvent.LogTruncated(10, 50, 50, REMOTE));

        assertThat(replica.leads()).isFalse();
        assertThat(replica.follows()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"50, KAFKA_STORAGE_ERROR", "51, CORRUPT_MESSAGE"})
    void readerOfARangeThatNoReplicaHasRetriesForAWhileIfTheStoreHasIt(long damagedTo, ErrorCode error) {
        Replica leader = recovered(LEADER, "0-40-70 3:0 5:30");
        PartitionState alone = PartitionState.created(ID, List.of(LEADER), List.of(LEADER), LEADER);
        leader.step(NOW, new ReplicaEvent.MetadataChanged(alone.withCopy(alone.copy(), EPOCH), Map.of(), 0));

        leader.step(NOW, new ReplicaEvent.RecordsDamaged(List.of(new OffsetRange(40, damagedTo))));
        leader.step(NOW, new ReplicaEvent.RepairEnded());

        assertThat(leader.repairHasFailed(45)).isTrue();
        assertThat(leader.errorAtDamage(45)).isEqualTo(error);

        MonoTime later = new MonoTime(DamagedRecords.AGAIN_MS);
        leader.step(later, new ReplicaEvent.Tick(0));
        leader.step(later, new ReplicaEvent.RepairEnded());
        assertThat(leader.errorAtDamage(45)).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    @Test
    void turningTheTierOffEndsTheWaitForALostStore() {
        Replica leader = replica(LEADER, "0-0-20 3:0");

        assertThat(leader.step(NOW, new ReplicaEvent.PointerMoved(POINTER.emptied()))
                        .list())
                .anyMatch(effect -> effect instanceof Effect.TruncateFully cut && cut.offset() == 40);
        leader.step(NOW, new ReplicaEvent.LogTruncated(40, 40, EpochHistory.EMPTY));

        assertThat(leader.leads()).isTrue();
    }

    @Test
    void logStartFollowsTheRemoteStartAndRetention() {
        Replica leader = replica(LEADER, "0-45-70 3:0 5:30");
        assertThat(leader.logStart()).isEqualTo(10);

        assertThat(leader.step(NOW, new ReplicaEvent.RecordsExpired(20)).list())
                .containsExactly(new Effect.RaiseLogStart(20), new Effect.StoreLogStart(20));
        leader.step(NOW, new ReplicaEvent.PointerMoved(POINTER.emptied()));
        assertThat(leader.logStart()).isEqualTo(45);
    }

    @ParameterizedTest
    @CsvSource({"45, 45", "44, 10"})
    void emptyPointerDeletesNoRecordsThatWereUploadedAfterIt(long remoteEnd, long logStart) {
        Replica leader = recovered(LEADER, "0-45-70 3:0 5:30");
        leader.step(NOW, new ReplicaEvent.PointerMoved(pointer(0, 10, remoteEnd).emptied()));

        leader.step(NOW, election(LEADER, EPOCH));

        assertThat(leader.logStart()).isEqualTo(logStart);
    }

    @Test
    void restoredControllersFromBeforeTheFirstUploadDeleteNothing() {
        Replica leader = recovered(LEADER, "0-45-70 3:0 5:30");
        leader.step(NOW, new ReplicaEvent.PointerMoved(TierPointer.NONE.emptied()));

        leader.step(NOW, election(LEADER, EPOCH));

        assertThat(leader.logStart()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "0,  -1, OFFSET_OUT_OF_RANGE",
        "10, -1, OFFSET_MOVED_TO_TIERED_STORAGE",
        "39, 5,  OFFSET_MOVED_TO_TIERED_STORAGE",
        "39, 3,  Diverges",
        "40, 5,  Allowed"
    })
    void followerGetsOnlyLocalRecords(long offset, int lastEpoch, String verdict) {
        assertThat(fetch(replica(LEADER, "10-40-70 3:10 5:30"), offset, lastEpoch))
                .asString()
                .contains(verdict);
    }

    @Test
    void followerStartsOverOnceAndKeepsTheLogStart() {
        Replica follower = replica(FOLLOWER, "0-0-20 3:0");

        assertThat(offer(follower, EPOCH, 40)).endsWith(new Effect.StartOver(STORED, 10));
        assertThat(follower.fetchPosition(NOW)).isNull();
        follower.step(NOW, new ReplicaEvent.LogTruncated(10, 40, 40, REMOTE));

        assertThat(offer(follower, EPOCH, 40)).isEmpty();
        assertThat(follower.fetchPosition(NOW).offset()).isEqualTo(40);
        assertThat(follower.fetchPosition(NOW).lastFetchedEpoch()).isEqualTo(5);
        assertThat(follower.logStart()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"35, 35", "60, 40"})
    void followerDeletesOnlyWhatItsLeaderHasConfirmed(long highWatermark, long released) {
        Replica follower = replica(FOLLOWER, "10-10-70 3:10 5:30");
        assertThat(follower.releasedTo(-1)).isZero();

        follower.step(
                NOW,
                new ReplicaEvent.FetchAnswered(
                        EPOCH, 70, ErrorCode.NONE, EpochAndOffset.UNDEFINED, highWatermark, 10, List.of()));

        assertThat(follower.releasedTo(-1)).isEqualTo(released);
    }

    @Test
    void followerThatStartedOverTakesPurgedBatches() {
        ReplicaEvent answer = new ReplicaEvent.FetchAnswered(
                EPOCH,
                40,
                ErrorCode.NONE,
                EpochAndOffset.UNDEFINED,
                70,
                10,
                List.of(new ReplicaEvent.FetchedBatch(40, 44, 5, 0, 61)),
                new CompactedTo(60, new Settlement(60, 60), 0));

        assertThat(replica(FOLLOWER, "10-40-40 3:10 5:30").step(NOW, answer).list())
                .endsWith(new Effect.StageFetched(0, 61, 5));
    }
}
