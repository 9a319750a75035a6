package io.tidemark.broker.core.share;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import java.util.ArrayList;
import java.util.List;

/**
 * Says which records a stored state describes, so that a later leader can tell whether its log has them (Q4.16). Two
 * logs that have a leader epoch in common are equal up to the lower of its two ends. So each end is a proof by itself:
 * if one is missing, a queue may go back further than it must, but skips nothing.
 *
 * @param lastEpoch no record of the state has a higher leader epoch; -1 if that is not known
 * @param ends leader epochs in ascending order, each with the offset behind its last record that the state describes
 */
public record Stamp(int lastEpoch, List<EpochAndOffset> ends) {
    public static final Stamp NONE = new Stamp(-1, List.of());

    /**
     * Returns the stamp for a state that ends at {@code end} of this log. If its last record is deleted, the log's
     * first epoch stands for it: an epoch that is too low would look like a loss.
     *
     * @param stampedEnd the epochs that end at or below this offset are stored already, and are left out
     */
    public static Stamp of(EpochHistory log, long stampedEnd, long end) {
        if (log.isEmpty()) {
            return NONE;
        }
        List<EpochAndOffset> starts = log.entries();
        List<EpochAndOffset> ends = new ArrayList<>();
        long next = end;
        for (int i = starts.size() - 1; i >= 0 && next > stampedEnd; i--) {
            if (starts.get(i).offset() < next) {
                ends.add(0, new EpochAndOffset(starts.get(i).epoch(), next));
                next = starts.get(i).offset();
            }
        }
        return new Stamp(Math.max(starts.get(0).epoch(), log.epochAt(end - 1)), ends);
    }

    public boolean isNone() {
        return lastEpoch < 0;
    }

    /** Returns the offset from which this log may have other records than those that the state describes. */
    public long knownEnd(EpochHistory log, long logEnd) {
        StampComparison comparison = StampComparison.of(this);
        while (!comparison.isDone()) {
            comparison = comparison.after(log.endOffsetFor(comparison.epoch(), logEnd));
        }
        return Math.min(logEnd, comparison.knownEnd());
    }
}
