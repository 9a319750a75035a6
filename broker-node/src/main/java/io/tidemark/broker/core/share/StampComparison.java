package io.tidemark.broker.core.share;

import io.tidemark.model.EpochAndOffset;

/**
 * Compares a {@link Stamp} with a log in rounds, as a follower compares its log with the leader's (Q4.16). Each round
 * asks where the log ends a leader epoch, and the last one finds the newest epoch that both have.
 *
 * @param epoch the leader epoch to ask for; -1 when the comparison is done
 * @param knownEnd from this offset on, the log may have other records than the state describes. Each round can lower it
 */
public record StampComparison(Stamp stamp, int epoch, long knownEnd) {
    private static final int DONE = -1;

    public static StampComparison of(Stamp stamp) {
        return new StampComparison(stamp, stamp.lastEpoch(), Long.MAX_VALUE);
    }

    public boolean isDone() {
        return epoch == DONE;
    }

    /** @param answer the log's largest epoch at or below {@link #epoch} with its end; undefined if all are lower */
    public StampComparison after(EpochAndOffset answer) {
        boolean defined = answer.epoch() >= 0;
        // After a loss, new records have a higher leader epoch than all lost ones.
        long limit = defined && epoch == stamp.lastEpoch() ? answer.offset() : knownEnd;
        int highestInLog = defined ? answer.epoch() : epoch - 1;
        int newest = stamp.ends().size() - 1;
        for (int i = newest; i >= 0; i--) {
            EpochAndOffset end = stamp.ends().get(i);
            if (end.epoch() == answer.epoch()) {
                // What the state says beyond its newest end is about deleted records, whose epochs nobody knows.
                boolean hasAll = i == newest && answer.offset() >= end.offset();
                return done(hasAll ? limit : Math.min(answer.offset(), end.offset()));
            } else if (end.epoch() <= highestInLog) {
                return new StampComparison(stamp, end.epoch(), limit);
            }
        }
        return done(stamp.ends().isEmpty() ? limit : 0);
    }

    private StampComparison done(long end) {
        return new StampComparison(stamp, DONE, end);
    }
}
