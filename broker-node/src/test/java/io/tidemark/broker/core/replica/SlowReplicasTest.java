package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand.IsrProposal;
import io.tidemark.model.metadata.RackRule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** B24, B25: a leader under a steady load, millisecond by millisecond, with controllers that accept everything. */
@Tag("long")
class SlowReplicasTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    /** The time that each replica needs for a record, by broker id. That of the leader, 1, is its sync. */
    private final int[] delayMs = {0, 1, 2, 2, 2};

    private final Map<Integer, BrokerView> brokers = new TreeMap<>();
    private final Map<Integer, SessionClock> sessions = new HashMap<>();
    private final List<Long> endAt = new ArrayList<>(List.of(0L));
    private final List<String> changes = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private final long[] reached = new long[5];

    /** Until when each follower stands still, by broker id. */
    private final int[] stillUntilMs = new int[5];

    private Map<String, Long> roundTripsMs = Map.of();
    private Replica leader;
    private int minRacks = 1;
    private int minIsr = 2;
    private boolean moving;
    private int slowMs = 100;
    private int offsets = 1;
    private int nowMs;
    private int partitionEpoch;
    private long tickMs = Long.MAX_VALUE;

    private void start(String... racks) {
        for (int id = 1; id <= racks.length; id++) {
            brokers.put(id, new BrokerView(id, id, true, racks[id - 1]));
            sessions.put(id, new SessionClock());
        }
        ReplicaSettings settings = ReplicaSettings.of(1, 30_000, slowMs, 1000, LeaderLease.endless());
        settings.distances().set(roundTripsMs);
        leader = new Replica(ID, settings, 0, 0, 0, EpochHistory.EMPTY, LogFacts.NONE);
        commit(1, 0, List.copyOf(brokers.keySet()));
        run(20_000);
    }

    private void commit(int leads, int epoch, List<Integer> isr) {
        PartitionState state = new PartitionState(
                ID,
                List.copyOf(brokers.keySet()),
                isr,
                List.of(),
                List.of(),
                leads,
                epoch,
                partitionEpoch++,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                minIsr,
                LeaderHistory.NONE,
                PlacementChoice.FREE,
                CopyState.NONE,
                minRacks == 1
                        ? RackRule.NONE
                        : new RackRule(minRacks, minRacks, Maps.transformValues(brokers, BrokerView::rack), 0, 0));
        if (moving) {
            state = state.with(Moves.begun(ID, null, 3, 4, MoveReason.EVEN));
        }
        step(new ReplicaEvent.MetadataChanged(state, Map.copyOf(brokers), partitionEpoch));
    }

    private void step(ReplicaEvent event) {
        obey(leader.step(new MonoTime(nowMs), event));
    }

    private void obey(Effects effects) {
        tickMs = Math.min(tickMs, Math.max(nowMs, leader.nextDeadlineMs(new MonoTime(nowMs))));
        for (Effect effect : effects.list()) {
            if (effect instanceof Effect.SendAlter alter) {
                List<Integer> isr =
                        Proposal.members(alter.request()).stream().sorted().toList();
                changes.add(
                        alter.request().kind() == IsrProposal.Kind.HAND_OVER
                                ? alter.request().reason()
                                : isr.toString());
                reasons.add(alter.request().reason());
                commit(1, leader.state().leaderEpoch(), isr);
            }
        }
    }

    private void run(int ms) {
        for (int i = 0; i < ms; i++) {
            nowMs++;
            if (nowMs % 10 == 0 && offsets > 0) {
                step(new ReplicaEvent.ProduceRequested(
                        nowMs, (short) -1, Long.MAX_VALUE, offsets, ProducerVerdict.FRESH));
                step(new ReplicaEvent.Unsynced(leader.stagedEnd()));
            }
            endAt.add(leader.stagedEnd());
            brokers.keySet().forEach(this::progress);
            if (nowMs >= tickMs) {
                long lateMs = nowMs - tickMs;
                tickMs = Long.MAX_VALUE;
                step(new ReplicaEvent.Tick(lateMs));
                assertThat(tickMs).as("a tick clears its deadline").isGreaterThan(nowMs);
            }
        }
    }

    private void progress(int id) {
        if (nowMs <= stillUntilMs[id]) {
            return;
        }
        reached[id] = Math.max(reached[id], endAt.get(Math.max(0, nowMs - delayMs[id])));
        if (id == 1) {
            step(new ReplicaEvent.Written(Math.max(leader.logEnd(), reached[id])));
            return;
        }
        sessions.get(id).fetched(nowMs, brokers.get(id).epoch());
        Effects effects = new Effects();
        leader.read(
                new MonoTime(nowMs), new Fetch.OfFollower(id, -1, reached[id], -1, 0, sessions.get(id), true), effects);
        obey(effects);
    }

    /** RK8. The near replicas are in two racks, so the ISR could do without the far one. */
    @ParameterizedTest
    @CsvSource({"2, 100, false", "2, 1000, true", "1, 100, true"})
    void farReplicaIsSlowOnlyBeyondItsDistance(int racks, int farMs, boolean leaves) {
        minRacks = racks;
        roundTripsMs = Map.of("b", 1L, "c", 100L);
        delayMs[3] = farMs;
        start("a", "b", "c");
        assertThat(changes.contains("[1, 2]")).isEqualTo(leaves);
    }

    private void stall(int id, int ms) {
        stillUntilMs[id] = nowMs + ms;
        run(ms);
    }

    /** Each broker stands still for 100 ms up to {@code longestMs}, at random, once in {@code everyMs} on average. */
    private void runAtFullLoad(int ms, int everyMs, int longestMs, Random random) {
        for (int endMs = nowMs + ms; nowMs < endMs; run(1)) {
            for (int id = 1; id <= 3; id++) {
                if (nowMs > stillUntilMs[id] && random.nextInt(everyMs) == 0) {
                    int stillMs = 100 + random.nextInt(longestMs - 99);
                    if (id == 1) {
                        pauseLeader(stillMs);
                    } else {
                        stillUntilMs[id] = nowMs + stillMs;
                    }
                }
            }
        }
    }

    private List<Explanation.Slow> calledSlow() {
        return leader.explain(new MonoTime(nowMs)).leadership().slow();
    }

    private void pauseLeader(int ms) {
        nowMs += ms;
        endAt.addAll(Collections.nCopies(ms, leader.stagedEnd()));
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 50, 100, 400})
    void followerThatIsAlwaysLateLeavesAndReturnsWhenItKeepsUp(int delay) {
        start("", "", "");
        delayMs[3] = delay;
        run(1_400);
        assertThat(changes).containsExactly("[1, 2]");
        run(60_000);
        assertThat(leader.logEnd() - leader.highWatermark()).isLessThan(2);
        assertThat(calledSlow()).singleElement().matches(slow -> slow.broker() == 3 && slow.ageMs() >= 60_000);
        delayMs[3] = 2;
        run(4_900);
        assertThat(changes).hasSize(1);
        run(200);
        assertThat(changes).containsExactly("[1, 2]", "[1, 2, 3]");
    }

    @ParameterizedTest
    @CsvSource({
        // stall, time between two stalls, the stall in which the follower leaves (0 for none)
        "175, 1000, 0",
        "500, 3000, 0",
        "1000, 5000, 0",
        "1300, 5000, 1",
        "1000, 1000, 2",
        "900, 1100, 2",
        "500, 500, 3",
        "150, 150, 11"
    })
    void followerLeavesIfItIsLateAgainAndAgainOrOnceForLong(int stallMs, int betweenMs, int leavesIn) {
        start("", "", "");
        int stalls = 0;
        while (changes.isEmpty() && stalls < 30) {
            run(betweenMs);
            stall(3, stallMs);
            stalls++;
        }
        assertThat(changes.isEmpty() ? 0 : stalls).isEqualTo(leavesIn);
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, 1", "150, 150, 1", "1500, 500, 3", "1500, 7000, 5"})
    void stutteringFollowerEndsUpOutside(int stallMs, int betweenMs, int expectedChanges) {
        start("", "", "");
        while (nowMs < 120_000) {
            stall(3, stallMs);
            run(betweenMs);
        }
        assertThat(changes).hasSize(expectedChanges).endsWith("[1, 2]");
    }

    @ParameterizedTest
    @CsvSource({"1500, 1", "1500, 0", "20000, 1"})
    void followerThatWasLateOnceReturnsAsSoonAsItHasCaughtUp(int stallMs, int loadAfterwards) {
        start("", "", "");
        stall(3, stallMs);
        assertThat(changes).containsExactly("[1, 2]");
        assertThat(calledSlow()).singleElement().matches(slow -> slow.probationMs() == 0);
        offsets = loadAfterwards;
        run(20);
        assertThat(changes).containsExactly("[1, 2]", "[1, 2, 3]");
        stall(3, 175);
        run(5_000);
        assertThat(changes).hasSize(2);
    }

    @Test
    void killedFollowerIsNotCalledSlow() {
        start("", "", "");
        sessions.get(3).disconnected();
        stall(3, 2_000);
        assertThat(reasons).singleElement().asString().contains("no connection").doesNotContain("slow");
        assertThat(calledSlow()).isEmpty();
        run(20);
        assertThat(changes).containsExactly("[1, 2]", "[1, 2, 3]");
    }

    @ParameterizedTest
    @CsvSource({"500, 300", "500, 500", "2000, 500", "8000, 500"})
    void tenMinutesInWhichAllBrokersAreLateNowAndThenChangeNothing(int everyMs, int longestMs) {
        start("", "", "");
        runAtFullLoad(600_000, everyMs, longestMs, new Random(everyMs + longestMs));
        assertThat(reasons).isEmpty();
    }

    @Test
    void stutteringFollowerLeavesInItsSecondStallAlsoAfterFullLoad() {
        start("", "", "");
        runAtFullLoad(60_000, 2_000, 500, new Random(1));
        run(500);
        for (int i = 1; i <= 10; i++) {
            stall(3, 1_000);
            assertThat(changes).hasSize(i < 2 ? 0 : 1);
            run(1_000);
        }
    }

    @Test
    void oneLongPauseOfTheLeaderHidesNoStutteringFollower() {
        start("", "", "");
        pauseLeader(2_000);
        step(new ReplicaEvent.Tick(2_000));
        for (int i = 0; i < 2; i++) {
            run(1_000);
            stall(3, 1_000);
        }
        assertThat(changes).containsExactly("[1, 2]");
    }

    @ParameterizedTest
    @CsvSource({"30, 500, true", "100, 500, false", "300, 3000, false", "300, 4000, true"})
    void theKeyScalesTheLimits(int key, int stallMs, boolean leaves) {
        slowMs = key;
        start("", "", "");
        stall(3, stallMs);
        assertThat(changes).hasSize(leaves ? 1 : 0);
    }

    @Test
    void followerOfAnIdlePartitionEndsItsProbationAfterTheLagLimit() {
        start("", "", "");
        stall(3, 1_000);
        run(1_000);
        stall(3, 800);
        offsets = 0;
        stall(3, 200);
        run(29_000);
        assertThat(changes).hasSize(1);
        run(1_100);
        assertThat(changes).containsExactly("[1, 2]", "[1, 2, 3]");
    }

    @ParameterizedTest
    @CsvSource({
        "a b c, 2, 100, true",
        "a b a, 2, 100, true",
        "a a b, 2, 100, false",
        "a b c, 3, 100, false",
        "a b c, 2, 0, false"
    })
    void minIsrRacksAndTheKeyDecide(String racks, int min, int key, boolean leaves) {
        minIsr = min;
        slowMs = key;
        start(racks.split(" "));
        stall(3, 5_000);
        assertThat(changes).hasSize(leaves ? 1 : 0);
    }

    @Test
    void hiccupsThatRemoveNoFollowerKeepNoneOutForLong() {
        start("", "", "");
        stall(3, 1_000);
        run(1_000);
        stall(3, 1_000);
        for (int i = 0; i < 2; i++) {
            run(3_000);
            stall(3, 175);
        }
        assertThat(changes).containsExactly("[1, 2]", "[1, 2, 3]");
    }

    @Test
    void handOverDoesNotWaitLongForAFollower() {
        start("", "", "");
        stall(3, 20);
        LeaderProbe.slow(leader, 1, nowMs);
        stall(3, 3_500);
        assertThat(changes).containsExactly("[1, 2]");
    }

    @Test
    void handOverOutlastsTheLeadersOwnPauses() {
        start("", "", "");
        offsets = 0;
        run(100);
        for (int i = 0; i < 5; i++) {
            // The followers get a record only after the next pause.
            step(new ReplicaEvent.ProduceRequested(nowMs, (short) 1, Long.MAX_VALUE, 1, ProducerVerdict.FRESH));
            step(new ReplicaEvent.Written(leader.stagedEnd()));
            pauseLeader(4_000);
            step(new ReplicaEvent.Tick(4_000));
        }

        run(10);

        assertThat(changes).singleElement().asString().contains("replica 1 is slow: it stood still");
    }

    @Test
    void twoReplicasRemain() {
        minIsr = 1;
        start("", "", "");
        delayMs[3] = 100_000;
        run(2_000);
        stall(2, 5_000);
        assertThat(changes).containsExactly("[1, 2]");
    }

    @Test
    void followerReturnsAndStaysWhenTheIsrFallsToItsBound() {
        start("", "", "", "");
        delayMs[3] = 100;
        run(2_000);
        brokers.put(4, new BrokerView(4, 4, false));
        commit(1, 0, List.of(1, 2));
        run(200);
        assertThat(changes).containsExactly("[1, 2, 4]", "[1, 2, 3]");
        run(20_000);
        assertThat(changes).hasSize(2);
    }

    @Test
    void boundIsLearnedFromTheOthers() {
        delayMs[2] = 150;
        delayMs[3] = 400;
        start("", "", "");
        assertThat(changes).isEmpty();
        stall(3, 3_500);
        assertThat(changes).containsExactly("[1, 2]");
    }

    @Test
    void noFollowerLeavesIfAllStandStill() {
        start("", "", "");
        delayMs[3] = 100_000;
        run(20);
        stall(2, 5_000);
        assertThat(changes).isEmpty();
    }

    @Test
    void leaderHandsOverAfterRepeatedPausesButNotAfterOne() {
        start("", "", "");
        pauseLeader(2_000);
        run(20_000);
        assertThat(changes).isEmpty();
        for (int i = 0; i < 10; i++) {
            pauseLeader(1_000);
            run(1_000);
        }
        assertThat(changes).singleElement().asString().contains("replica 1 is slow: it stood still");
    }

    /** All brokers stand still together while they create many logs, or if they share too few processors. */
    @ParameterizedTest
    @CsvSource({
        // The pauses of the leader, those that the followers report, and the hand-overs.
        "200, 200, 200, 0",
        "1000, 1000, 1000, 0",
        "1000, 900, 1300, 0",
        "4000, 4000, 4000, 0",
        "1000, 1000, 0, 1",
        "1000, 100, 100, 1"
    })
    void leaderHandsOverOnlyIfAFollowerPausesLess(int ownMs, int secondMs, int thirdMs, int handOvers) {
        start("", "", "");
        while (nowMs < 70_000) {
            pauseLeader(ownMs);
            run(1);
            sessions.get(2).paused(secondMs, nowMs);
            sessions.get(3).paused(thirdMs, nowMs);
            run(ownMs);
        }
        assertThat(changes).hasSize(handOvers).allMatch(reason -> reason.contains("it stood still"));
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void followersThatAreLateByTheirOwnPausesGetNoLeadership(boolean reported, int handOvers) {
        start("", "", "");
        delayMs[2] = 100;
        delayMs[3] = 100;
        for (int i = 0; i < 200; i++) {
            run(100);
            sessions.get(2).paused(reported ? 95 : 0, nowMs);
            sessions.get(3).paused(reported ? 95 : 0, nowMs);
        }
        assertThat(changes).hasSize(handOvers);
    }

    @Test
    void pauseThatTwoTicksReportCountsOnce() {
        start("", "", "");
        pauseLeader(2_000);
        step(new ReplicaEvent.Tick(2_000));
        step(new ReplicaEvent.Tick(2_000));
        run(1_000);
        assertThat(changes).isEmpty();
    }

    @Test
    void leaderHandsOverAfterSlowSyncsButNotAfterOne() {
        start("", "", "");
        stall(1, 500);
        run(1_000);
        assertThat(changes).isEmpty();
        delayMs[1] = 100;
        run(1_300);
        assertThat(changes).singleElement().asString().contains("replica 1 is slow: its disk");
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "100, 0"})
    void leaderHandsOverIfAllFollowersBecomeLateWithoutMoreLoad(int load, int handOvers) {
        start("", "", "");
        offsets = load;
        delayMs[2] = 100;
        delayMs[3] = 100;
        run(4_000);
        assertThat(changes).hasSize(handOvers).allMatch(reason -> reason.contains("all followers need"));
    }

    @Test
    void successorKeepsTheSlowLeaderOut() {
        start("", "", "");
        run(5);
        delayMs[3] = 100;
        commit(3, 1, List.of(1, 2, 3));
        commit(1, 2, List.of(1, 2));
        run(40_000);
        assertThat(changes).isEmpty();
    }

    /** The balancer moves the replica of broker 3 to broker 4, whose copy takes 100 ms. */
    private void startMove() {
        startMove(100);
    }

    private void startMove(int copyMs) {
        start("", "", "");
        brokers.put(4, new BrokerView(4, 4, true, ""));
        sessions.put(4, new SessionClock());
        moving = true;
        commit(1, 0, List.of(1, 2, 3));
        stall(4, copyMs);
    }

    @ParameterizedTest
    @CsvSource({
        // seconds for which the target stutters, and after which it joins
        "0, 5",
        "3, 8",
        "20, 25",
        "28, 30"
    })
    void targetOfAMoveDelaysNobodyUntilItHasKeptUp(int stutters, int joins) {
        startMove();
        for (int second = 0; second < stutters; second++) {
            run(900);
            stall(4, 100);
            assertThat(leader.logEnd() - leader.highWatermark()).isLessThan(2);
            assertThat(leader.paces(4, reached[4], new MonoTime(nowMs))).isFalse();
        }
        run(1_000 * (joins - stutters) + (int) MoveTrial.extraMs(ID) - 50);
        assertThat(changes).isEmpty();
        assertThat(leader.explain(new MonoTime(nowMs)).leadership().followers())
                .filteredOn(follower -> follower.broker() == 4)
                .extracting(Explanation.Follower::absence)
                .containsExactly(Explanation.Absence.ON_TRIAL);
        run(100);
        assertThat(changes).containsExactly("[1, 2, 3, 4]");
    }

    @Test
    void targetOfAMoveJoinsAtOnceIfNobodyWrites() {
        offsets = 0;
        startMove();
        run(1);
        assertThat(changes).containsExactly("[1, 2, 3, 4]");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void targetOfAMoveJoinsAtOnceIfAnotherReplicaGoes(int gone) {
        startMove();
        run(1_000);
        brokers.put(gone, new BrokerView(gone, gone, false, ""));
        commit(1, 0, List.of(1, 5 - gone));
        run(10);
        assertThat(changes).containsExactly(List.of(1, 5 - gone, 4).toString());
    }

    @Test
    void trialsOfOneTopicEndAtDifferentTimes() {
        assertThat(IntStream.range(0, 8).mapToObj(n -> MoveTrial.extraMs(new PartitionId(ID.topicId(), n)) / 500))
                .doesNotHaveDuplicates();
    }

    /** Records arrive every 10 ms, and the copy of a short log can take less. */
    @Test
    void targetThatCatchesUpBetweenTwoRecordsHasATrialToo() {
        startMove(5);
        run(1_000);
        assertThat(changes).isEmpty();
    }
}
