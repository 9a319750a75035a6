package io.tidemark.model;

/**
 * Says how far a compacted log needs no tombstone or marker any more, and how far it may lack them (G1.30). A log that
 * has an old value but not its tombstone has brought a deleted key back. So a log takes no batches with which it would
 * be purged further than it is settled.
 *
 * @param settledTo below this offset the log has no record with the transactional flag, and at most one record of
 *     each key that has none further on
 * @param purgedTo below this offset tombstones, markers and the batches of aborted transactions may be missing
 */
public record Settlement(long settledTo, long purgedTo) {
    public static final Settlement NONE = new Settlement(0, 0);

    /** Stands for batches that change the settlement of no log. */
    public static final Settlement NEUTRAL = new Settlement(Long.MAX_VALUE, 0);

    /** Describes the log's own batches after a round has purged them below this offset. */
    public static Settlement purged(long offset) {
        return new Settlement(NEUTRAL.settledTo, offset);
    }

    /** False only after the file with these offsets was damaged, until a round has settled the log again. */
    public boolean sound() {
        return purgedTo <= settledTo;
    }

    /** Below this offset, no reader needs to know which transactions were open or aborted. */
    public long forgottenBelow() {
        return Math.min(settledTo, purgedTo);
    }

    /** G1.32: returns the offset below which this log may be purged, if all replicas are settled up to the bound. */
    public long removableTo(long bound) {
        return sound() ? Math.min(settledTo, bound) : 0;
    }

    /** Describes the batches of this log from {@code offset} on, for another log that takes them. */
    public Settlement from(long offset) {
        return new Settlement(Math.max(settledTo, offset), offset < purgedTo ? purgedTo : 0);
    }

    /** Returns the settlement of this log together with other batches. */
    public Settlement and(Settlement batches) {
        return new Settlement(Math.min(settledTo, batches.settledTo), Math.max(purgedTo, batches.purgedTo));
    }

    /** True if nothing that was deleted or aborted returns when this log appends those batches (G1.33). */
    private boolean admits(Settlement batches) {
        Settlement both = and(batches);
        return both.sound() || !sound() && both.purgedTo == purgedTo;
    }

    /**
     * Like {@link #admits}, for batches in the middle of this log (G3.5). Each side must be settled as far as the other
     * one may be purged, even if this log is not {@link #sound}.
     */
    public boolean admitsInside(Settlement batches) {
        return batches.sound() && purgedTo <= batches.settledTo && batches.purgedTo <= settledTo;
    }

    /**
     * Returns the settlement with which a follower appends its leader's batches at {@code end} (G1.33). Returns null if
     * it may have values whose tombstones the leader has removed, so that it must start over.
     */
    public Settlement copying(Settlement leader, long logStart, long end) {
        if (logStart == end && end < Math.max(leader.settledTo, leader.purgedTo)) {
            return leader;
        }
        Settlement batches = leader.from(end);
        return admits(batches) ? and(batches) : null;
    }

    /** G1.31: returns the settlement after a round that has compacted all of the log below {@code end}. */
    public Settlement afterRound(long end) {
        return new Settlement(Math.max(settledTo, end), purgedTo);
    }

    /** G1.34: other records may follow {@code end} than those that were settled there. */
    public Settlement cutAt(long end) {
        return new Settlement(Math.min(settledTo, end), Math.min(purgedTo, end));
    }
}
