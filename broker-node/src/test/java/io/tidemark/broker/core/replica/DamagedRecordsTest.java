package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.Explanation.Repair;
import io.tidemark.broker.core.replica.ReplicaEvent.RangeRead.Outcome;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * R6.40: a replica gives up its damaged log only if another one has read the damaged records, and only when it no
 * longer counts as in sync.
 */
@Tag("core")
class DamagedRecordsTest {
    private static final int SELF = 1;
    private static final OffsetRange RANGE = new OffsetRange(5, 8);
    private static final OffsetRange OTHER_RANGE = new OffsetRange(20, 21);

    private final DamagedRecords damage = new DamagedRecords(SELF, 30_000);
    private PartitionState state = state(1, 1, 2, 3);
    private long now;

    private static PartitionState state(int leader, Integer... isr) {
        PartitionId id = new PartitionId(new TopicId(1, 1), 0);
        return PartitionState.created(id, List.of(1, 2, 3), List.of(isr), leader);
    }

    /** The effects without the log lines. */
    private static List<Effect> of(Effects effects) {
        return effects.list().stream()
                .filter(effect -> !(effect instanceof Effect.Say))
                .toList();
    }

    /** Lets every repair by range fail, and returns the effects after the last one. */
    private List<Effect> failing(List<Effect> effects) {
        if (effects.isEmpty() || !(effects.get(0) instanceof Effect.RepairFrom)) {
            return effects;
        }
        now += DamagedRecords.LEADER_PATIENCE_MS;
        return failing(ended());
    }

    private List<Effect> ended() {
        Effects effects = new Effects();
        damage.repairEnded(state, now, effects);
        return of(effects);
    }

    private List<Effect> found(OffsetRange... ranges) {
        return failing(told(ranges));
    }

    private List<Effect> told(OffsetRange... ranges) {
        Effects effects = new Effects();
        damage.found(List.of(ranges), state, now, effects);
        return of(effects);
    }

    private List<Effect> read(int replica, OffsetRange range, Outcome outcome) {
        Effects effects = new Effects();
        damage.read(replica, range, outcome, state, now, effects);
        return of(effects);
    }

    private List<Effect> answered(long index, long appliedIndex) {
        Effects effects = new Effects();
        damage.answered(index, state, appliedIndex, now, effects);
        return of(effects);
    }

    private List<Effect> advance(long appliedIndex) {
        Effects effects = new Effects();
        damage.advance(state, appliedIndex, now, effects);
        return failing(of(effects));
    }

    private Repair repair() {
        return damage.explain().repair();
    }

    @Test
    void logIsReplacedOnceAnotherReplicaHasTheRecords() {
        assertThat(found(RANGE, OTHER_RANGE)).containsExactly(new Effect.ReadElsewhereToo(2, RANGE));
        assertThat(read(2, RANGE, Outcome.WHOLE)).containsExactly(new Effect.ReadElsewhereToo(2, OTHER_RANGE));
        assertThat(read(2, OTHER_RANGE, Outcome.WHOLE))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.AskToBeginAnew.class,
                        ask -> assertThat(ask.whole()).isEqualTo(2));
        assertThat(damage.leaving()).as("it must not fetch").isTrue();
        assertThat(answered(70, 69)).as("its metadata is older").isEmpty();
        state = state(2, 2, 3);
        assertThat(advance(70)).containsExactly(new Effect.BeginAnew());
    }

    /** R5.38. */
    @ParameterizedTest
    @CsvSource({"DAMAGED, true", "UNKNOWN, false"})
    void rangeIsLostInTheWholeIsrOnlyIfEachMemberHasSaidSo(Outcome ofThree, boolean lost) {
        found(RANGE);
        read(2, RANGE, Outcome.DAMAGED);
        assertThat(damage.lostInWholeIsr(RANGE.from(), state)).isFalse();
        read(3, RANGE, ofThree);
        assertThat(damage.lostInWholeIsr(RANGE.from(), state)).isEqualTo(lost);
    }

    /** R5.38. */
    @Test
    void replicaThatJoinsTheIsrMayHaveALostRange() {
        state = state(1, 1);
        found(RANGE);
        assertThat(damage.lostInWholeIsr(RANGE.from(), state)).isTrue();
        assertThat(damage.lostInWholeIsr(RANGE.from(), state(1, 1, 2))).isFalse();
    }

    @Test
    void logIsKeptIfNoInSyncReplicaCanReadTheRecords() {
        found(RANGE);
        assertThat(read(2, RANGE, Outcome.DAMAGED)).containsExactly(new Effect.ReadElsewhereToo(3, RANGE));
        assertThat(read(2, RANGE, Outcome.WHOLE)).as("a late answer").isEmpty();
        assertThat(read(3, RANGE, Outcome.DAMAGED)).isEmpty();
        assertThat(repair()).isEqualTo(Repair.KEPT);
        assertThat(damage.leaving()).isFalse();
    }

    @Test
    void repairIsRetriedWhenTheIsrChangesOrAfterAPause() {
        state = state(1, 1);
        assertThat(found(RANGE)).isEmpty();
        assertThat(repair()).isEqualTo(Repair.KEPT);
        now = damage.nextDeadlineMs() - 1;
        assertThat(advance(1)).isEmpty();
        state = state(1, 1, 3);
        assertThat(advance(2)).containsExactly(new Effect.ReadElsewhereToo(3, RANGE));
        read(3, RANGE, Outcome.DAMAGED);
        now = damage.nextDeadlineMs();
        assertThat(advance(2)).containsExactly(new Effect.ReadElsewhereToo(3, RANGE));
    }

    @Test
    void logIsKeptIfTheControllersRefuse() {
        found(RANGE);
        read(2, RANGE, Outcome.WHOLE);
        assertThat(answered(-1, 69)).isEmpty();
        assertThat(repair()).isEqualTo(Repair.KEPT);
        assertThat(damage.leaving()).as("it goes on fetching").isFalse();
    }

    /** An election comes between the controllers' answer and the metadata that releases the replica. */
    @Test
    void logIsKeptIfTheReplicaIsInSyncAgain() {
        found(RANGE);
        read(2, RANGE, Outcome.WHOLE);
        state = state(1, 1);
        assertThat(answered(70, 70)).isEmpty();
        assertThat(repair()).isEqualTo(Repair.KEPT);
    }

    @Test
    void damageFoundWhileLeavingIsRepairedTooIfTheReplicaStays() {
        found(RANGE);
        read(2, RANGE, Outcome.WHOLE);
        assertThat(found(RANGE, OTHER_RANGE)).isEmpty();
        answered(-1, 0);
        now += 60_000;
        assertThat(advance(0)).containsExactly(new Effect.ReadElsewhereToo(2, RANGE));
        assertThat(read(2, RANGE, Outcome.WHOLE)).containsExactly(new Effect.ReadElsewhereToo(2, OTHER_RANGE));
    }

    @Test
    void newDamageRestartsTheRepair() {
        found(RANGE);
        assertThat(found(RANGE)).as("no news").isEmpty();
        assertThat(found(RANGE, OTHER_RANGE)).containsExactly(new Effect.ReadElsewhereToo(2, RANGE));
    }

    @Test
    void repairEndsWhenNoDamageIsLeft() {
        found(RANGE);
        assertThat(found()).isEmpty();
        assertThat(damage.explain()).isNull();
        assertThat(read(2, RANGE, Outcome.WHOLE)).isEmpty();
    }

    @Test
    void repairWaitsForTheFirstMetadata() {
        PartitionState known = state;
        state = null;
        assertThat(found(RANGE)).isEmpty();
        state = known;
        assertThat(advance(1)).containsExactly(new Effect.ReadElsewhereToo(2, RANGE));
    }

    /** G3.3, G3.6. */
    @Test
    void rangesComeFromTheOwnDiskThenTheLeaderThenTheOthers() {
        state = state(3, 1, 2, 3);
        assertThat(told(RANGE, OTHER_RANGE)).containsExactly(new Effect.RepairFrom(SELF));
        assertThat(ended()).containsExactly(new Effect.RepairFrom(3));
        assertThat(told(OTHER_RANGE)).isEmpty();
        assertThat(ended()).containsExactly(new Effect.RepairFrom(2));
        assertThat(told()).isEmpty();
        assertThat(ended()).isEmpty();
        assertThat(damage.explain()).isNull();
        assertThat(damage.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
    }

    /** G3.7, G3.8. */
    @ParameterizedTest
    @CsvSource({"1, 9999, REPAIRING", "1, 10000, ASKING", "2, 29999, REPAIRING", "2, 30000, ASKING"})
    void replicaKeepsItsRoleForALimitedTime(int leader, long elapsedMs, Repair expected) {
        state = state(leader, 1, 2);
        told(RANGE);
        ended();
        ended();
        now = elapsedMs;
        ended();
        assertThat(repair()).isEqualTo(expected);
        assertThat(damage.lost(RANGE.from())).isFalse();
    }

    @Test
    void damageFoundDuringARepairWaitsForItsEndAndTriesAllSources() {
        told(RANGE);
        ended();
        assertThat(told(RANGE, OTHER_RANGE)).isEmpty();
        assertThat(ended()).containsExactly(new Effect.RepairFrom(SELF));
    }

    /** G3.9. */
    @Test
    void recordsAreSkippedOnlyByOrderAndAfterAllSourcesHaveFailed() {
        state = state(1, 1, 2);
        found(RANGE);
        assertThat(read(2, RANGE, Outcome.DAMAGED)).isEmpty();
        assertThat(damage.lost(RANGE.from())).isTrue();
        assertThat(damage.lost(RANGE.to())).isFalse();
        damage.ordered(RANGE, state, now, new Effects());
        assertThat(ended()).containsExactly(new Effect.RepairFrom(2));
        assertThat(ended()).as("outside the ISR").containsExactly(new Effect.RepairFrom(3));
        assertThat(ended()).containsExactly(new Effect.SkipDamage(RANGE));
    }

    @Test
    void replicaThatHasLeftBeginsAnewAlthoughRetentionHasDeletedTheDamage() {
        found(RANGE);
        read(2, RANGE, Outcome.WHOLE);
        found();
        state = state(2, 2, 3);
        assertThat(answered(70, 70)).containsExactly(new Effect.BeginAnew());
    }
}
