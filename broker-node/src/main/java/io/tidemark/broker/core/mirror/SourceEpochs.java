package io.tidemark.broker.core.mirror;

import io.tidemark.model.EpochAndOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out where the source's leader epochs change inside a gap, so that fillers get the epochs of the removed records
 * (M12). With other epochs, the source or another replica would see a divergence. It asks backwards, one epoch at a time.
 */
final class SourceEpochs {
    /** For an epoch, the one before it and the offset at which they meet. */
    private final Map<Integer, EpochAndOffset> before = new HashMap<>();

    void answered(SourceQuestion.EpochEnd asked, EpochAndOffset end) {
        // If the source has no history of epochs, the whole gap gets the later epoch.
        boolean known = !end.isUndefined() && end.epoch() <= asked.epoch();
        before.put(asked.epoch() + 1, known ? end : EpochAndOffset.UNDEFINED);
    }

    /**
     * Adds the fillers from the end of the log up to the next batch and returns null, or adds nothing and returns a question.
     *
     * @param sourceStart the source knows no epochs below this offset
     */
    SourceQuestion fill(EpochAndOffset end, FetchedRange next, long sourceStart, List<FetchedRange> ranges) {
        Deque<FetchedRange> fillers = new ArrayDeque<>();
        long known = Math.max(end.offset(), sourceStart);
        long to = next.from();
        int epoch = next.epoch();
        while (epoch > Math.max(0, end.epoch()) && to > known) {
            EpochAndOffset earlier = before.get(epoch);
            if (earlier == null) {
                return new SourceQuestion.EpochEnd(epoch - 1);
            } else if (earlier.offset() <= known) {
                break;
            } else if (earlier.offset() < to) {
                fillers.addFirst(FetchedRange.filler(earlier.offset(), to, epoch));
                to = earlier.offset();
            }
            epoch = Math.max(earlier.epoch(), end.epoch());
        }
        ranges.add(FetchedRange.filler(end.offset(), to, epoch));
        ranges.addAll(fillers);
        before.clear();
        return null;
    }
}
