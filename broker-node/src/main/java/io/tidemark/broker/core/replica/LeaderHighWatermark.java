package io.tidemark.broker.core.replica;

/**
 * Advances the high watermark of the leader of one epoch, completes the requests that wait for it, and holds it at the
 * bound that was reported to the controllers.
 */
final class LeaderHighWatermark {
    private static final long HOLDUP_MS = 10;

    private final LeaderState leader;
    private final LogView log;
    private final Watchers watchers;
    private final LeaderAppends appends;
    private final HighWatermark.Holders holders;
    /**
     * Upper limit of the high watermark. A bound that was reported to the controllers with an ISR below the min ISR
     * holds until a higher partition epoch is applied, whatever the outcome of the proposal (B1, rule 3; trap C2).
     */
    private long cap = Long.MAX_VALUE;
    /** When the high watermark last moved, or records were first written above it (B11); monotonic milliseconds. */
    private long sinceMs;

    LeaderHighWatermark(LeaderState leader, Watchers watchers, LeaderAppends appends, long nowMs) {
        this.leader = leader;
        this.log = leader.log();
        this.watchers = watchers;
        this.appends = appends;
        this.holders = leader::holdsMark;
        this.sinceMs = nowMs;
    }

    /**
     * R3.1: advances the high watermark as far as the replicas that hold it are known to be. Called whenever anything
     * that it depends on may have changed.
     */
    void advance(long nowMs, Effects effects) {
        if (leader.comparison().holdsMark()) {
            return;
        }
        long mark = HighWatermark.of(
                log.highWatermark(),
                log.end(),
                leader.underMinIsr(),
                leader.followers().values(),
                holders,
                nowMs);
        mark = Math.min(mark, cap);
        if (mark > log.highWatermark()) {
            log.highWatermark(mark);
            sinceMs = nowMs;
            effects.add(new Effect.HighWatermarkMoved(mark));
            watchers.markMoved(effects);
            appends.markReached(effects);
        }
    }

    /** Called before the log end offset moves. */
    void endMoves(long nowMs) {
        if (log.highWatermark() == log.end()) {
            sinceMs = nowMs;
        }
    }

    /**
     * The controllers are being told that the high watermark has never been above {@code floor} and will not rise above
     * it.
     */
    void holdAt(long floor) {
        cap = Math.min(cap, floor);
    }

    /** A higher partition epoch was applied. */
    void release() {
        cap = Long.MAX_VALUE;
    }

    boolean held() {
        return cap != Long.MAX_VALUE;
    }

    /** True if the high watermark has reached the reported bound, so that no follower can move it. */
    boolean atCap() {
        return cap <= log.highWatermark();
    }

    /** When the high watermark last moved, or records were first written above it; monotonic milliseconds. */
    long sinceMs() {
        return sinceMs;
    }

    /**
     * See {@link Role#holdup}. If no follower that counts is behind, the high watermark has waited for one that has
     * just ceased to count, or that is missing for the min ISR.
     */
    Role.Holdup holdup(long nowMs) {
        if (log.highWatermark() >= log.end() || nowMs - sinceMs < HOLDUP_MS) {
            return null;
        }
        int awaited = -1;
        for (FollowerProgress follower : leader.followers().values()) {
            long ahead = follower.end() - log.highWatermark();
            if (ahead <= 0 && holders.include(follower, nowMs)) {
                return new Role.Holdup(follower.id, nowMs - sinceMs);
            } else if (ahead == 0 || leader.underMinIsr() && !leader.isr().isr().contains(follower.id)) {
                awaited = follower.id;
            }
        }
        return awaited < 0 ? null : new Role.Holdup(awaited, nowMs - sinceMs);
    }
}
