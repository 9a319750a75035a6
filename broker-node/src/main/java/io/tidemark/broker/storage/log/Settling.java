package io.tidemark.broker.storage.log;

/**
 * The conditions under which a round of compaction may remove tombstones and transaction markers (G1.30). A log is
 * settled as far as it has one record of each key at most, and none with the transactional flag. A tombstone is removed
 * only below the bound, up to which all replicas are settled, and after its delete horizon.
 *
 * @param nowMs wall clock, by which horizons are set and judged
 * @param uncountedMs horizons are judged so much later (R3.18)
 * @param removableTo no tombstone or marker at or above this offset goes (G1.32)
 * @param quietMs the time for which the log has got no record
 * @param obstacle the offset of damage or of a batch that is too large to read, which keeps the log from being settled
 *     any further; -1 if there is none
 */
public record Settling(
        long nowMs,
        long uncountedMs,
        long settledTo,
        long removableTo,
        Removables removables,
        long quietMs,
        long obstacle) {
    /** Returns the time with which horizons are compared. */
    public long judgingMs() {
        return nowMs - uncountedMs;
    }

    /** True if a round that ends at {@code end} would remove enough, or something that has waited for long (G1.3). */
    public boolean removalDue(long end) {
        return removables.offset() < Math.min(removableTo, end) && judgingMs() >= removables.dueMs();
    }

    /** Returns the state that a round on these terms has left. */
    public Settling after(RoundResult round) {
        long settled = round.settled() ? Math.max(settledTo, round.end()) : settledTo;
        return new Settling(
                nowMs,
                uncountedMs,
                settled,
                removableTo,
                round.left(),
                quietMs,
                Math.max(obstacle, round.unreadable()));
    }

    /** True if the bound keeps a tombstone or marker whose horizon has passed (G1.35). */
    public boolean heldBack() {
        return removables.offset() >= removableTo && judgingMs() >= removables.horizonMs();
    }
}
