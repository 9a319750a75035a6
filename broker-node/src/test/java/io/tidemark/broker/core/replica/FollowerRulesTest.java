package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.core.replica.ReplicaEvent.FetchedBatch.Shape;
import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a follower handles the leader's answers: rules of section 6 by number. */
@Tag("core")
class FollowerRulesTest {
    private static World follower(String leaderLog, String followerLog, long mark) {
        World world = new World(1, 1, 2).with(1, leaderLog, mark).with(2, followerLog, mark);
        world.publish(world.state(1, 5, 1, List.of(1)));
        return world;
    }

    @Test
    void r6_35_followerAboveTheLeadersLogEndTruncates() {
        World world = follower("0..9@0", "0..9@0", 5);
        Node node = world.at(2);
        FetchPosition position = world.ask(2).position();
        node.receive(
                world.now,
                World.answer(position, ErrorCode.OFFSET_OUT_OF_RANGE, EpochAndOffset.UNDEFINED, -1, -1, List.of()));
        node.step(world.now, new ReplicaEvent.LeaderOffsets(4, 0, 3));
        assertThat(node.end()).as("an answer of another epoch").isEqualTo(10);
        node.step(world.now, new ReplicaEvent.LeaderOffsets(5, 0, 7));
        assertThat(node.end()).isEqualTo(7);
        assertThat(world.ask(2).position().offset()).isEqualTo(7);
    }

    @Test
    void r6_35_failedOffsetRequestIsRetriedByTheNextFetch() {
        World world = follower("500..799@0", "0..99@0", 100);
        world.fetch(2);
        world.at(2).step(world.now, new ReplicaEvent.FetchFailed(5));
        assertThat(world.ask(2)).isNull();
        world.now = world.at(2).replica.role().fetchDeadlineMs(new MonoTime(world.now));
        world.fetch(2);
        world.answerOffsets(2, 1);
        assertThat(world.at(2).log.start()).isEqualTo(500);
    }

    @ParameterizedTest(name = "R6.30: {0} against {1}:{2} ends at {3}")
    @CsvSource({
        // own log, leader's epoch and end, target
        "0..9@0 10..14@2, 2, 12, 12",
        "0..9@0 10..14@2, 2, 20, 15",
        "0..9@0 10..14@2, 1, 12, 10",
        "0..9@0 10..14@2, 0, 7, 7",
        "0..9@0 10..14@2, 0, 12, 10",
        "5..9@3 10..14@4, 1, 12, 5",
        "5..9@3 10..14@4, 1, 2, 2",
        "0..9@0, 4, 8, 8",
    })
    void r6_30_truncationTargets(String log, int epoch, long end, long target) {
        World world = follower("0..0@0", log, 0);
        FetchPosition position = world.ask(2).position();
        Node node = world.at(2);
        node.receive(
                world.now, World.answer(position, ErrorCode.NONE, new EpochAndOffset(epoch, end), 1, 0, List.of()));
        Effect.Truncate truncate = (Effect.Truncate) node.effects.stream()
                .filter(Effect.Truncate.class::isInstance)
                .findFirst()
                .orElseThrow();
        assertThat(truncate.offset()).isEqualTo(target);
        assertThat(node.end()).isEqualTo(target);
    }

    @Test
    void r3_21_divergingAnswerDoesNotMoveTheHighWatermark() {
        World world = follower("0..9@0", "0..9@0 10..12@1", 4);
        FetchPosition position = world.ask(2).position();
        world.at(2)
                .receive(world.now, World.answer(position, ErrorCode.NONE, new EpochAndOffset(0, 10), 9, 3, List.of()));
        assertThat(world.at(2).mark()).isEqualTo(4);
        assertThat(world.at(2).replica.logStart()).isZero();
    }

    @Test
    void r3_20_followerAdoptsALowerHighWatermarkToo() {
        World world = follower("0..9@0", "0..9@0", 4);
        for (long[] row : new long[][] {{8, 8}, {3, 3}, {15, 10}}) {
            world.at(2)
                    .receive(
                            world.now,
                            World.answer(
                                    world.ask(2).position(),
                                    ErrorCode.NONE,
                                    EpochAndOffset.UNDEFINED,
                                    row[0],
                                    0,
                                    List.of()));
            assertThat(world.at(2).mark()).isEqualTo(row[1]);
        }
    }

    @Test
    void r6_12_errorsDelayTheNextFetch() {
        World world = follower("0..9@0", "0..9@0", 4);
        Node node = world.at(2);
        Object[][] rows = {
            {ErrorCode.UNKNOWN_LEADER_EPOCH, node.settings.fetchRetryMs()},
            {ErrorCode.NOT_LEADER_OR_FOLLOWER, node.settings.fetchRetryMs()},
            {ErrorCode.FENCED_LEADER_EPOCH, node.settings.fetchBackoffMs()},
            {ErrorCode.KAFKA_STORAGE_ERROR, node.settings.fetchBackoffMs()},
            {ErrorCode.UNKNOWN_SERVER_ERROR, node.settings.fetchBackoffMs()},
        };
        for (Object[] row : rows) {
            FetchPosition position = world.ask(2).position();
            node.receive(
                    world.now, World.answer(position, (ErrorCode) row[0], EpochAndOffset.UNDEFINED, -1, -1, List.of()));
            assertThat(world.ask(2)).isNull();
            long due = node.replica.role().fetchDeadlineMs(new MonoTime(world.now));
            assertThat(due - world.now).as("%s", row[0]).isEqualTo(row[1]);
            world.now = due;
            assertThat(world.ask(2).position()).isEqualTo(position);
        }
    }

    @Test
    void b22_epochsOfALogDoNotDecrease() {
        World world = follower("0..9@3", "0..9@3", 4);
        World.Answer wrong = World.answer(
                world.ask(2).position(),
                ErrorCode.NONE,
                EpochAndOffset.UNDEFINED,
                10,
                0,
                List.of(new ModelLog.Batch(10, 10, 2, "x")));
        assertThatThrownBy(() -> world.at(2).receive(world.now, wrong)).isInstanceOf(Check.Violation.class);
    }

    @Test
    void r5_24_epochHistoryIsStoredBeforeTheFirstRecord() {
        World world = follower("0..9@0", "0..9@0", 4);
        world.append(1, 2);
        world.fetch(2);
        List<Effect> effects = world.at(2).effects;
        int persisted = indexOf(effects, Effect.PersistEpochs.class);
        int staged = indexOf(effects, Effect.StageFetched.class);
        assertThat(persisted).isNotNegative().isLessThan(staged);
        assertThat(effects.get(persisted).waits()).isTrue();
        assertThat(world.at(2).log.epochs()).isEqualTo(EpochHistory.of(0, 0, 5, 10));
    }

    private static int indexOf(List<Effect> effects, Class<? extends Effect> kind) {
        for (int i = 0; i < effects.size(); i++) {
            if (kind.isInstance(effects.get(i))) {
                return i;
            }
        }
        return -1;
    }

    @Test
    void r3_25_leadersLogStartIsAdoptedAfterTheRecords() {
        World world = follower("0..9@0", "0..4@0", 4);
        world.at(1).step(world.now, new ReplicaEvent.LogStartMoved(7));
        World.Answer answer = World.answer(
                world.ask(2).position(),
                ErrorCode.NONE,
                EpochAndOffset.UNDEFINED,
                9,
                7,
                world.at(1).log.read(5, 10));
        world.at(2).receive(world.now, answer);
        assertThat(world.at(2).replica.logStart()).isEqualTo(7);
        assertThat(world.at(2).mark()).isEqualTo(9);
        assertThat(world.at(2).log.start()).isEqualTo(7);
    }

    /** An answer to the next fetch of broker 2, in the given leader epoch. */
    private static World.Answer batches(World world, int epoch, ModelLog.Batch... batches) {
        FetchPosition asked = world.ask(2).position();
        FetchPosition position =
                new FetchPosition(asked.leader(), epoch, asked.offset(), asked.lastFetchedEpoch(), asked.logStart(), 0);
        return World.answer(position, ErrorCode.NONE, EpochAndOffset.UNDEFINED, -1, -1, List.of(batches));
    }

    @Test
    void r6_10_answersToOtherFetchesAreIgnored() {
        World world = follower("0..9@0", "0..4@0", 4);
        ModelLog.Batch next = new ModelLog.Batch(5, 5, 5, "x");
        world.at(2).receive(world.now, batches(world, 4, next));
        assertThat(world.at(2).end()).isEqualTo(5);
        World.Answer again = batches(world, 5, next);
        world.at(2).receive(world.now, again);
        assertThat(world.at(2).end()).isEqualTo(6);
        world.at(2).receive(world.now, again);
        assertThat(world.at(2).end()).as("twice").isEqualTo(6);
    }

    @Test
    void r6_15_appendStopsAtTheFirstBatchOfALaterEpoch() {
        World world = follower("0..9@0", "0..4@0", 4);
        world.at(2)
                .receive(
                        world.now,
                        batches(
                                world,
                                5,
                                new ModelLog.Batch(5, 6, 5, "x"),
                                new ModelLog.Batch(7, 7, 6, "later"),
                                new ModelLog.Batch(8, 8, 5, "y")));
        assertThat(world.at(2).end()).isEqualTo(7);
        assertThat(world.at(2).log.epochs()).isEqualTo(EpochHistory.of(0, 0, 5, 5));
    }

    @Test
    void r6_15_batchesAreStagedInOneRangePerEpoch() {
        World world = follower("0..9@0", "0..4@0", 4);
        world.at(2)
                .receive(
                        world.now,
                        batches(
                                world,
                                5,
                                new ModelLog.Batch(5, 6, 3, "x"),
                                new ModelLog.Batch(7, 7, 3, "y"),
                                new ModelLog.Batch(8, 9, 4, "z")));
        assertThat(world.at(2).effects.stream()
                        .filter(Effect.StageFetched.class::isInstance)
                        .toList())
                .containsExactly(new Effect.StageFetched(0, 2, 3), new Effect.StageFetched(2, 3, 4));
        assertThat(world.at(2).log.epochs()).isEqualTo(EpochHistory.of(0, 0, 3, 5, 4, 8));
    }

    @Test
    void r6_15_overlappingBatchesFailThePartition() {
        World world = follower("0..9@0", "0..4@0", 4);
        World.Answer back = batches(world, 5, new ModelLog.Batch(5, 6, 5, "x"), new ModelLog.Batch(6, 7, 5, "y"));
        assertThatThrownBy(() -> world.at(2).receive(world.now, back)).isInstanceOf(Check.Violation.class);
        World other = follower("0..9@0", "0..4@0", 4);
        World.Answer overlap = batches(other, 5, new ModelLog.Batch(5, 6, 4, "x"), new ModelLog.Batch(6, 7, 5, "y"));
        assertThatThrownBy(() -> other.at(2).receive(other.now, overlap)).isInstanceOf(Check.Violation.class);
    }

    @Test
    void batchesBelowTheLogEndAreFetchedAgain() {
        World world = follower("0..9@0", "0..4@0", 4);
        world.at(2).receive(world.now, batches(world, 5, new ModelLog.Batch(3, 4, 0, "x")));
        assertThat(world.at(2).end()).isEqualTo(5);
        assertThat(world.at(2).has(Effect.Truncate.class)).isFalse();
        assertThat(world.at(2).replica.role().fetchDeadlineMs(new MonoTime(world.now)) - world.now)
                .isEqualTo(world.at(2).settings.fetchRetryMs());
    }

    @Test
    void s36_logEndInsideALeadersBatchIsTruncatedToItsBase() {
        World world = follower("0..9@0", "0..4@0", 2);
        world.at(2).receive(world.now, batches(world, 5, new ModelLog.Batch(3, 7, 0, "x")));
        assertThat(world.at(2).end()).isEqualTo(3);
        assertThat(world.ask(2).position().offset()).isEqualTo(3);
    }

    @Test
    void s29_logStartInsideALeadersBatchMovesToItsBase() {
        World world = follower("0..9@0", "5..5@0", 5);
        world.at(2).step(world.now, new ReplicaEvent.LogTruncated(5, 5, EpochHistory.EMPTY));
        world.at(2).receive(world.now, batches(world, 5, new ModelLog.Batch(3, 7, 0, "x")));
        assertThat(world.at(2).log.start()).isEqualTo(3);
        assertThat(world.ask(2).position().offset())
                .as("asked from where it was, so that the batch comes whole")
                .isEqualTo(5);
    }

    /** Returns the effects on broker 2, whose log ends at 5, of a batch with the offsets 3 to 7. */
    private static List<Effect> compacted(World world, Shape shape) {
        return world.at(2)
                .replica
                .step(
                        new MonoTime(world.now),
                        new ReplicaEvent.FetchAnswered(
                                5,
                                5,
                                ErrorCode.NONE,
                                EpochAndOffset.UNDEFINED,
                                10,
                                0,
                                List.of(new ReplicaEvent.FetchedBatch(3, 7, 0, 0, 99, shape))))
                .list();
    }

    /** G1.24, G1.37. */
    @Test
    void restOfACompactedBatchIsAppendedAfterTheLogIsMarkedIncomplete() {
        Effect rest = new Effect.StageRest(0, 99, 0, 5);

        assertThat(compacted(follower("0..9@0", "0..4@0", 2), Shape.GATHERED)).containsExactly(rest);
        assertThat(compacted(follower("0..9@0", "0..4@0", 2), Shape.THINNED))
                .containsExactly(new Effect.StoreCompleteFrom(10), rest);
    }

    /** G1.33, G1.37: a batch that has only lost its transactional flag looks like any other. */
    @Test
    void leaderThatTellsHowFarItHasCompactedIsBelieved() {
        assertThat(told(new CompactedTo(8, new Settlement(8, 5), 0)))
                .containsExactly(new Effect.StoreCompleteFrom(8), new Effect.StageFetched(0, 99, 0));
        assertThat(told(new CompactedTo(8, new Settlement(8, 6), 0)))
                .filteredOn(effect -> !(effect instanceof Effect.Say))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.TruncateFully.class,
                        cut -> assertThat(cut.offset()).isZero());
    }

    /** G1.32: a swap on another thread purges the log between any two looks. */
    @Test
    void followerStoresNoSettlementThatASwapHasOvertaken() {
        AtomicLong purgedTo = new AtomicLong();
        Replica replica = recovered(Facts.settlement(() -> new Settlement(5, purgedTo.getAndIncrement())));
        replica.step(new MonoTime(0), election());

        assertThat(told(replica, new CompactedTo(8, new Settlement(8, 0), 0)))
                .containsExactly(new Effect.StoreCompleteFrom(8), new Effect.StageFetched(0, 99, 0));
    }

    private static List<Effect> told(CompactedTo compacted) {
        return told(follower("0..9@0", "0..4@0", 2).at(2).replica, compacted);
    }

    private static List<Effect> told(Replica replica, CompactedTo compacted) {
        List<ReplicaEvent.FetchedBatch> batches = List.of(new ReplicaEvent.FetchedBatch(5, 7, 0, 0, 99));
        int epoch = replica.state().leaderEpoch();
        return replica.step(
                        new MonoTime(0),
                        new ReplicaEvent.FetchAnswered(
                                epoch, 5, ErrorCode.NONE, EpochAndOffset.UNDEFINED, 10, 0, batches, compacted))
                .list();
    }

    /** G1.37. */
    @ParameterizedTest
    @CsvSource({"5, false", "6, true"})
    void onlyAnIncompleteLogIsCutAtANewLeaderEpoch(long completeFrom, boolean cut) {
        Effects effects = recovered(Facts.offsets(0, completeFrom, 0)).step(new MonoTime(0), election());

        assertThat(effects.list().stream().anyMatch(Effect.Truncate.class::isInstance))
                .isEqualTo(cut);
    }

    /** Returns the replica of broker 2, whose log has five records. */
    private static Replica recovered(LogFacts facts) {
        return new Replica(World.PARTITION, ReplicaSettings.defaults(2), 0, 5, 2, EpochHistory.of(0, 0), facts);
    }

    private static ReplicaEvent election() {
        return new ReplicaEvent.MetadataChanged(new World(1, 1, 2).state(1, 5, 1, List.of(1)), Map.of(), 0);
    }
}
