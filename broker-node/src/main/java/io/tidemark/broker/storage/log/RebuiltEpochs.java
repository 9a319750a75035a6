package io.tidemark.broker.storage.log;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochGuesses.Run;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Derives the epoch history of a log from its readable batches (B10). Unreadable offsets between two epochs count to
 * the later one, as a guess (G3.15): a follower that must drop that epoch then drops them too.
 */
final class RebuiltEpochs {
    private final EpochHistory stored;
    private final long start;
    private final List<Run> runs = new ArrayList<>();
    /** The indexes of the runs that have only one batch. */
    private final BitSet single = new BitSet();

    private final List<OffsetRange> guessed = new ArrayList<>();
    private EpochHistory history = EpochHistory.EMPTY;

    /**
     * @param stored the content of the checkpoint, which may still know the epochs of unreadable offsets
     * @param start the first offset that the segments serve
     */
    RebuiltEpochs(EpochHistory stored, long start) {
        this.stored = stored;
        this.start = start;
    }

    /** Takes the next readable batch. */
    void add(BatchHeader header) {
        int before = runs.size();
        new Run(header.leaderEpoch(), header.baseOffset(), header.nextOffset()).addTo(runs);
        single.set(runs.size() - 1, runs.size() > before);
    }

    /** @param lastEpoch of the last batch, readable or not, as far as the index knows it */
    void finish(long end, int lastEpoch) {
        long next = start;
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            if (!isOutOfOrder(i)) {
                bridge(next, run.from(), run.epoch());
                history = history.assign(run.epoch(), run.from());
                next = Math.max(start, run.to());
            }
        }
        if (next < end && lastEpoch > history.latestEpoch()) {
            bridge(next, end - 1, lastEpoch);
            history = history.assign(lastEpoch, end - 1);
        } else {
            bridge(next, end, -1);
        }
    }

    EpochHistory history() {
        return history.truncateFromStart(start);
    }

    EpochGuesses guesses() {
        return new EpochGuesses(List.copyOf(guessed), List.of());
    }

    /** No checksum covers the epoch of a batch, so only its neighbours show that it is damaged. */
    private boolean isOutOfOrder(int i) {
        int lowest = Math.max(0, history.latestEpoch());
        int epoch = runs.get(i).epoch();
        int next = i + 1 < runs.size() ? runs.get(i + 1).epoch() : epoch;
        boolean resumes = i + 2 < runs.size() && runs.get(i + 2).epoch() == epoch;
        return epoch < lowest || (single.get(i) && lowest <= next && next < epoch && !resumes);
    }

    /** @param behind the epoch at {@code to}; -1 at the end of the log */
    private void bridge(long from, long to, int behind) {
        if (from >= to) {
            return;
        }
        int before = Math.max(0, history.latestEpoch());
        if (before == behind) {
            history = history.assign(behind, from);
        } else if (stored.epochAt(from) >= before && (behind < 0 || stored.epochAt(to) == behind)) {
            for (EpochAndOffset entry :
                    stored.truncateFromEnd(to).truncateFromStart(from).entries()) {
                history = history.assign(entry.epoch(), entry.offset());
            }
        } else {
            history = history.assign(Math.max(before, behind), from);
            guessed.add(new OffsetRange(from, to));
        }
    }
}
