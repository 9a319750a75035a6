package io.tidemark.broker.core.replica;

/**
 * The offset below which no replica of a compacted partition needs tombstones or markers any more: the lowest of their
 * settled offsets (G1.31). Compaction removes none at or above it, so that a lagging replica misses no deletion.
 *
 * @param holder the replica that has this offset; -1 at a follower, which does not know it
 */
public record SettledBound(long offset, int holder) {
    public static final SettledBound UNKNOWN = new SettledBound(0, -1);

    /**
     * A follower that has not fetched in this leader epoch counts with 0 (G1.35). Among equals, a replica outside the
     * ISR is named first, and then the leader.
     */
    static SettledBound of(LeaderState leader) {
        SettledBound lowest = new SettledBound(leader.log().settlement().settledTo(), leader.self());
        for (FollowerProgress follower : leader.followers().values()) {
            long offset = follower.settledTo();
            if (offset < lowest.offset
                    || offset == lowest.offset && !leader.partition().isr().contains(follower.id)) {
                lowest = new SettledBound(offset, follower.id);
            }
        }
        return lowest;
    }
}
