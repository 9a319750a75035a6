package io.tidemark.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The offsets of a log whose leader epochs its {@link EpochHistory} only guesses, because it was rebuilt while their
 * batches were unreadable (G3.15). The true epochs lie between those before and behind each range.
 *
 * @param open the ranges that are still guessed, in order
 * @param learned what repairs have found out
 */
public record EpochGuesses(List<OffsetRange> open, List<Run> learned) {
    public static final EpochGuesses NONE = new EpochGuesses(List.of(), List.of());

    /** Consecutive offsets of one leader epoch; {@code to} is exclusive. */
    public record Run(int epoch, long from, long to) {
        /** Adds this run to a list, as a part of the last one if it continues that. */
        public void addTo(List<Run> runs) {
            Run last = runs.isEmpty() ? null : runs.getLast();
            if (last != null && last.epoch == epoch && last.to == from) {
                runs.set(runs.size() - 1, new Run(epoch, last.from, to));
            } else {
                runs.add(this);
            }
        }
    }

    /** Returns the guessed range that has this offset. */
    public Optional<OffsetRange> at(long offset) {
        return open.stream()
                .filter(range -> range.from() <= offset && offset < range.to())
                .findFirst();
    }

    /** True if the record at this offset can be of that epoch. */
    public boolean allows(EpochHistory history, long offset, int epoch) {
        return at(offset)
                .map(range ->
                        Math.max(0, history.epochAt(range.from() - 1)) <= epoch && epoch <= history.epochAt(range.to()))
                .orElse(history.epochAt(offset) == epoch);
    }

    /** Returns the guessed range in which this epoch may end; null if the history knows its end. */
    public OffsetRange hidingEndOf(EpochHistory history, int epoch, long logStart) {
        for (int i = 0; i < open.size(); i++) {
            OffsetRange range = open.get(i);
            boolean last = history.truncateFromEnd(range.to()).equals(history);
            if (range.to() > logStart
                    && Math.max(0, history.epochAt(range.from() - 1)) <= epoch
                    && (epoch < history.epochAt(range.to()) || last && epoch > history.latestEpoch())) {
                return range;
            }
        }
        return null;
    }

    /** Returns the part of the history behind all guesses, but at least that from {@code offset} on. */
    public EpochHistory certainPart(EpochHistory history, long offset) {
        return open.isEmpty()
                ? history
                : history.truncateFromStart(Math.min(offset, open.getLast().to()));
    }

    /** Returns these guesses after a repair has brought back those runs. */
    public EpochGuesses with(List<Run> runs) {
        if (runs.isEmpty()) {
            return this;
        }
        List<OffsetRange> left = open;
        for (Run run : runs) {
            left = without(left, run.from, run.to);
        }
        List<Run> all = new ArrayList<>(learned);
        all.addAll(runs);
        return new EpochGuesses(left, List.copyOf(all));
    }

    /** Returns these guesses for a log that was truncated at this offset. */
    public EpochGuesses below(long end) {
        return new EpochGuesses(
                without(open, end, Long.MAX_VALUE),
                learned.stream()
                        .filter(run -> run.from < end)
                        .map(run -> new Run(run.epoch, run.from, Math.min(run.to, end)))
                        .toList());
    }

    private static List<OffsetRange> without(List<OffsetRange> ranges, long from, long to) {
        List<OffsetRange> left = new ArrayList<>();
        for (OffsetRange range : ranges) {
            if (range.from() < from) {
                left.add(new OffsetRange(range.from(), Math.min(range.to(), from)));
            }
            if (range.to() > to) {
                left.add(new OffsetRange(Math.max(range.from(), to), range.to()));
            }
        }
        return List.copyOf(left);
    }

    /** Returns the history with all that was learned. The guesses beside it give way, so that the epochs still rise. */
    public EpochHistory correct(EpochHistory history) {
        EpochHistory corrected = history;
        for (int i = 0; i < learned.size() && !history.isEmpty(); i++) {
            corrected = correct(corrected, learned.get(i));
        }
        return corrected;
    }

    private static EpochHistory correct(EpochHistory history, Run run) {
        TreeSet<Long> starts = new TreeSet<>(List.of(run.from, run.to));
        history.entries().forEach(entry -> starts.add(entry.offset()));
        EpochHistory corrected = EpochHistory.EMPTY;
        for (long start : starts.tailSet(history.entries().get(0).offset())) {
            int epoch = run.epoch;
            if (start < run.from) {
                epoch = Math.min(epoch, history.epochAt(start));
            } else if (start >= run.to) {
                epoch = Math.max(epoch, history.epochAt(start));
            }
            corrected = corrected.assign(epoch, start);
        }
        return corrected;
    }
}
