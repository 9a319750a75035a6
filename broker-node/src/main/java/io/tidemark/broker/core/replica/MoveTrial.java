package io.tidemark.broker.core.replica;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;

/**
 * Keeps the target of a balancer's move out of the ISR until it has kept up for a while (R7.114). A broker that has
 * just started, or is busy with copies, would else delay every acknowledgement. Times are monotonic milliseconds.
 */
final class MoveTrial {
    private static final long KEEP_UP_MS = 5_000;

    /** Trials that begin together end up to this far apart, so that the target gets its leaderships one by one. */
    private static final long SPREAD_MS = 10_000;

    /** The golden section of the spread, which keeps the partitions of a topic farthest apart. */
    private static final long STRIDE_MS = 6_181;

    /** Without records for this long, no producer would wait. */
    private static final long IDLE_MS = 2_000;

    /** The trial of a target that is further behind does not end, because producers would wait for its backlog. */
    private static final long NEAR_MS = 1_000;

    private static final int NOBODY = -1;
    private static final long NOT_YET = Long.MAX_VALUE;

    private final LeaderState leader;
    private final long toleranceMs;

    private int target = NOBODY;
    private boolean running;

    private long writtenTo;
    private long writtenMs = FollowerProgress.NEVER;

    /** The time at which the target first caught up. */
    private long reachedMs;

    /** The time at which the target was last late. */
    private long lateMs;

    /** A high watermark that the target lacks, and since when. */
    private long awaited;

    private long awaitedMs;

    MoveTrial(LeaderState leader) {
        this.leader = leader;
        this.toleranceMs = new SlowLimits(leader.settings().slowTimeMinMs()).leastToleranceMs();
    }

    boolean keepsOut(int replica) {
        return running && replica == target;
    }

    /** Called when the partition or its brokers may have changed. */
    void review() {
        PartitionState partition = leader.partition();
        int moving = partition.placing().moving() ? partition.adding().get(0) : NOBODY;
        if (moving != target) {
            target = moving;
            running = moving != NOBODY && toleranceMs > 0;
            reachedMs = NOT_YET;
            awaitedMs = NOT_YET;
        }
        running = running
                && !leader.isr().inMaximalIsr(target)
                && partition.replicas().stream().allMatch(id -> id == target || serves(id));
    }

    private boolean serves(int replica) {
        BrokerView broker = leader.brokers().get(replica);
        return broker != null && broker.active() && leader.partition().isr().contains(replica);
    }

    void written(long end, long nowMs) {
        if (end > writtenTo) {
            writtenTo = end;
            writtenMs = nowMs;
        }
        observe(nowMs);
    }

    /** Called after the high watermark or the target may have moved, and at the deadline. */
    void observe(long nowMs) {
        if (!running) {
            return;
        }
        FollowerProgress follower = leader.followers().get(target);
        LogView log = leader.log();
        if (reachedMs == NOT_YET) {
            if (follower.end() < log.highWatermark() && !leader.caughtUp(follower, nowMs)) {
                return;
            }
            reachedMs = nowMs;
            lateMs = nowMs;
        }
        if (awaitedMs < nowMs - toleranceMs - leader.distanceAllowanceMs(target)) {
            lateMs = nowMs;
        }
        boolean near = false;
        if (awaitedMs == NOT_YET || follower.end() >= awaited) {
            near = awaitedMs >= nowMs - NEAR_MS || follower.end() >= log.highWatermark();
            awaited = log.highWatermark();
            awaitedMs = follower.end() < awaited ? nowMs : NOT_YET;
        }
        running = !near || nowMs < endsMs();
    }

    /** A target that is behind ends its trial with a fetch. */
    long nextDeadlineMs() {
        return running && reachedMs != NOT_YET && awaitedMs == NOT_YET ? endsMs() : Long.MAX_VALUE;
    }

    private long endsMs() {
        long passedMs =
                Math.min(lateMs + KEEP_UP_MS, reachedMs + leader.settings().lagTimeMaxMs());
        return Math.min(passedMs + extraMs(leader.partition().id()), writtenMs + IDLE_MS);
    }

    static long extraMs(PartitionId id) {
        return Math.floorMod(STRIDE_MS * id.hashCode(), SPREAD_MS);
    }
}
