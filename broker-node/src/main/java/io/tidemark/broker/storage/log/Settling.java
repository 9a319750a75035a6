package io.tidemark.broker.storage.log;

/**
 * The terms on which a round settles a log and removes its tombstones and markers (G1.30).
 *
 * @param nowMs wall clock, by which horizons are set and judged
 * @param removableTo no tombstone or marker at or above this offset goes (G1.32)
 * @param quietMs the time for which the log has got no record
 * @param obstacle the offset of damage or of a batch that is too large to read, which keeps the log from being settled
 *     any further; -1 if there is none
 */
public record Settling(
        long nowMs, long settledTo, long removableTo, Removables removables, long quietMs, long obstacle) {
    /** G1.3: true if a round that ends at {@code end} would remove enough, or something that has waited for long. */
    public boolean removalDue(long end) {
        return removables.offset() < Math.min(removableTo, end) && nowMs >= removables.dueMs();
    }

    /** Returns the state that a round on these terms has left. */
    public Settling after(RoundResult round) {
        long settled = round.settled() ? Math.max(settledTo, round.end()) : settledTo;
        return new Settling(nowMs, settled, removableTo, round.left(), quietMs, Math.max(obstacle, round.unreadable()));
    }

    /** G1.35: true if the bound keeps a tombstone or marker whose horizon has passed. */
    public boolean heldBack() {
        return removables.offset() >= removableTo && nowMs >= removables.horizonMs();
    }
}
