package io.tidemark.broker.core.replica;

import io.tidemark.broker.core.replica.ReplicaEvent.RangeRead.Outcome;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.metadata.PartitionState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Repairs records that this replica's disk has damaged. It first copies only the damaged ranges (G3.4). If that fails
 * although another in-sync replica can read them, it gives up the log, once it no longer counts as in sync (R6.40).
 *
 * <pre>
 *   Whole    --damage is found-----------------------------&gt; Repairing from its own disk, the leader, the other members
 *   Repairing--no damage is left---------------------------&gt; Whole
 *   Repairing--all sources failed, time is left------------&gt; Repairing after a pause
 *   Repairing--all sources failed, no time is left---------&gt; Asking    another ISR member reads the damaged ranges
 *   Asking   --read failed, another member is left---------&gt; Asking    the next member
 *   Asking   --read failed, no other member is left--------&gt; Kept      damaged records are refused, others served
 *   Asking   --all ranges were read------------------------&gt; Leaving   the controllers are asked to release it
 *   Leaving  --refused-------------------------------------&gt; Kept
 *   Leaving  --metadata has it out of ISR and ELR----------&gt; the log is set aside, and a new one follows the leader
 *   Kept     --the ISR changes, or a while has passed------&gt; Repairing
 * </pre>
 *
 * The controllers release the replica with a new leader epoch. The replica does not fetch from its request on until its
 * new log exists. So no leader of that epoch has received a fetch from it, and none can take it for caught up while its
 * log is empty.
 */
final class DamagedRecords {
    /** Pause between two attempts to find an undamaged copy, milliseconds. */
    static final long AGAIN_MS = 60_000;

    /** G3.7: time for which a leader tries to repair itself, milliseconds. */
    static final long LEADER_PATIENCE_MS = 10_000;

    private static final long PAUSE_MS = 1_000;
    private static final int NOBODY = -1;

    private final int self;
    private final long followerPatienceMs;
    private List<OffsetRange> ranges = List.of();
    private Explanation.Repair stage = Explanation.Repair.NONE;
    /** The replica that is being asked, or has the records that are damaged here. */
    private int other = NOBODY;
    /** Index in {@code ranges} of the range that the other replica is reading. */
    private int reading;

    private final Set<Integer> tried = new HashSet<>();
    private List<Integer> isr = List.of();
    private long againAtMs = Long.MAX_VALUE;
    /** Index of the metadata entry that releases this replica, {@link Long#MAX_VALUE} before the answer. */
    private long leftAt = Long.MAX_VALUE;

    /** True from an effect that repairs until its end. */
    private boolean underWay;

    private long foundMs;
    /** The ranges that were left when the last attempt was given up. */
    private List<OffsetRange> lost = List.of();
    /** The ISR of that attempt. An election changes it, and starts the next attempt at once. */
    private List<Integer> lostInIsr = List.of();
    /** True if the attempt before that one had left the same ranges with the same ISR. */
    private boolean lostAgain;
    /** The replicas that have answered that they cannot read the ranges either. */
    private final Set<Integer> lacking = new HashSet<>(0);
    /** The offsets that an operator has given up; null for none. */
    private OffsetRange skip;

    /** @param followerPatienceMs time for which a follower tries to repair itself (G3.8) */
    DamagedRecords(int self, long followerPatienceMs) {
        this.self = self;
        this.followerPatienceMs = followerPatienceMs;
    }

    /** True if the repair of this offset has failed. */
    boolean lost(long offset) {
        return lost.stream().anyMatch(range -> range.from() <= offset && offset < range.to());
    }

    /**
     * True if the repair of this offset has failed, and the cold tier is no help. If the tier has the whole range, the
     * leader has until the next attempt to leave those offsets to it (H8).
     */
    boolean lostDespiteTier(long offset, long remoteEnd) {
        return lost.stream()
                .anyMatch(range ->
                        range.from() <= offset && offset < range.to() && (lostAgain || range.to() > remoteEnd));
    }

    /** True if the repair of this offset has failed, and no other member of that ISR can have it (R5.38). */
    boolean lostInWholeIsr(long offset, PartitionState state) {
        return lost(offset) && state.isr().stream().allMatch(member -> member == self || lacking.contains(member));
    }

    /** The damage; null if none is known. */
    Explanation.Damage explain() {
        return ranges.isEmpty() ? null : new Explanation.Damage(ranges, stage, other);
    }

    /** True while this replica is leaving and must not fetch. */
    boolean leaving() {
        return stage == Explanation.Repair.LEAVING;
    }

    /**
     * Sets the ranges that are known to be damaged; empty if none are any more. {@code state} is null before the first
     * metadata.
     */
    void found(List<OffsetRange> damaged, PartitionState state, long nowMs, Effects effects) {
        if (damaged.equals(ranges)) {
            return;
        }
        boolean more = damaged.stream()
                .anyMatch(range ->
                        ranges.stream().noneMatch(known -> known.from() <= range.from() && range.to() <= known.to()));
        if (more) {
            foundMs = nowMs;
            lacking.clear();
        }
        if (damaged.isEmpty()) {
            lost = List.of();
            skip = null;
        }
        ranges = damaged;
        if (leaving()) {
            // If this replica has to stay, all of them are read elsewhere the next time.
            return;
        }
        if (more || !underWay) {
            begin(state, nowMs, effects);
        }
    }

    /** See {@link ReplicaEvent.RepairOrdered}. */
    void ordered(OffsetRange givenUp, PartitionState state, long nowMs, Effects effects) {
        if (!ranges.isEmpty() && !leaving()) {
            skip = givenUp;
            begin(state, nowMs, effects);
        }
    }

    void repairEnded(PartitionState state, long nowMs, Effects effects) {
        underWay = false;
        repairNext(state, nowMs, effects);
    }

    private void begin(PartitionState state, long nowMs, Effects effects) {
        tried.clear();
        if (!underWay) {
            repairNext(state, nowMs, effects);
        }
    }

    /** G3.6: tries this replica's own disk, then the leader, the other members of the ISR, and the other replicas. */
    private void repairNext(PartitionState state, long nowMs, Effects effects) {
        againAtMs = Long.MAX_VALUE;
        if (ranges.isEmpty() || state == null) {
            stage = Explanation.Repair.NONE;
            return;
        }
        stage = Explanation.Repair.REPAIRING;
        isr = state.isr();
        other = Stream.of(List.of(self, state.leader()), isr, state.replicas())
                .flatMap(List::stream)
                .filter(replica -> replica >= 0 && !tried.contains(replica))
                .findFirst()
                .orElse(NOBODY);
        if (other != NOBODY) {
            tried.add(other);
            underWay = true;
            effects.add(new Effect.RepairFrom(other));
        } else if (skip != null) {
            underWay = true;
            effects.add(new Effect.SkipDamage(skip));
            skip = null;
            // Another replica may have the offsets behind the skipped ones.
            tried.clear();
        } else if (state.replicas().size() > 1
                && nowMs - foundMs < (state.leader() == self ? LEADER_PATIENCE_MS : followerPatienceMs)) {
            againAtMs = nowMs + PAUSE_MS;
        } else {
            tried.clear();
            askNext(state, nowMs, effects);
        }
    }

    /** Called when metadata was applied up to {@code appliedIndex}, or when a deadline has passed. */
    void advance(PartitionState state, long appliedIndex, long nowMs, Effects effects) {
        if (ranges.isEmpty() && !leaving() || state == null) {
            return;
        }
        if (leaving()) {
            if (appliedIndex >= leftAt) {
                left(state, nowMs, effects);
            }
        } else if (stage != Explanation.Repair.ASKING
                && !underWay
                && (nowMs >= againAtMs || !state.isr().equals(isr))) {
            begin(state, nowMs, effects);
        }
    }

    private void askNext(PartitionState state, long nowMs, Effects effects) {
        isr = state.isr();
        reading = 0;
        other = isr.stream()
                .filter(replica -> replica != self && !tried.contains(replica))
                .findFirst()
                .orElse(NOBODY);
        if (other == NOBODY) {
            keep("no other in-sync replica can read them", nowMs, effects);
        } else {
            stage = Explanation.Repair.ASKING;
            effects.add(new Effect.ReadElsewhereToo(other, ranges.get(reading)));
        }
    }

    private void keep(String why, long nowMs, Effects effects) {
        lostAgain = lost.equals(ranges) && lostInIsr.equals(isr);
        lostInIsr = isr;
        if (!lost.equals(ranges)) {
            effects.sayAlways("%s damaged here and cannot be repaired now: %s", ranges, why);
        }
        stage = Explanation.Repair.KEPT;
        lost = ranges;
        againAtMs = nowMs + AGAIN_MS;
    }

    /** See {@link ReplicaEvent.RangeRead}. */
    void read(int replica, OffsetRange range, Outcome outcome, PartitionState state, long nowMs, Effects effects) {
        if (stage != Explanation.Repair.ASKING
                || replica != other
                || !ranges.get(reading).equals(range)) {
            return;
        }
        if (outcome == Outcome.DAMAGED) {
            lacking.add(replica);
        }
        if (outcome != Outcome.WHOLE) {
            tried.add(replica);
            askNext(state, nowMs, effects);
        } else if (++reading < ranges.size()) {
            effects.add(new Effect.ReadElsewhereToo(other, ranges.get(reading)));
        } else {
            lacking.remove(replica);
            stage = Explanation.Repair.LEAVING;
            leftAt = Long.MAX_VALUE;
            effects.add(new Effect.AskToBeginAnew(other, ranges + " damaged, and broker " + other + " can read them"));
        }
    }

    /** @param index of the metadata entry that releases this replica, -1 if the controllers refused */
    void answered(long index, PartitionState state, long appliedIndex, long nowMs, Effects effects) {
        if (!leaving()) {
            return;
        }
        if (index < 0) {
            keep("the controllers still need this replica", nowMs, effects);
        } else {
            leftAt = index;
            advance(state, appliedIndex, nowMs, effects);
        }
    }

    private void left(PartitionState state, long nowMs, Effects effects) {
        if (state.leader() == self || state.isr().contains(self) || state.elr().contains(self)) {
            keep("this replica still counts as in sync", nowMs, effects);
        } else {
            effects.add(new Effect.BeginAnew());
        }
    }

    /** When {@link #advance} must be called next; {@link Long#MAX_VALUE} if never. */
    long nextDeadlineMs() {
        return ranges.isEmpty() ? Long.MAX_VALUE : againAtMs;
    }
}
