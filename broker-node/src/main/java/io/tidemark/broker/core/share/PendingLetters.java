package io.tidemark.broker.core.share;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides for a {@link SharedPartition} when dead letters are written, and archives their records only afterwards
 * (Q6.6). A dead letter is a record in the group's dead-letter topic that reports a record which was rejected or has
 * reached the delivery limit.
 */
final class PendingLetters {
    private static final long LONGEST_WAIT_MS = 2_000;
    private static final int LETTERS_AT_A_TIME = 1_000;

    private final Runs runs;
    private final StateWrites writes;
    private final Attempts attempts = new Attempts(LONGEST_WAIT_MS);
    /** The ranges of records in the latest write of letters. */
    private List<Run> sent = List.of();

    PendingLetters(Runs runs, StateWrites writes) {
        this.runs = runs;
        this.writes = writes;
    }

    long count() {
        return runs.count(RecordState.REJECTED) + runs.count(RecordState.EXHAUSTED);
    }

    /** @param wanted false if the group has no topic for dead letters any more */
    void proceed(boolean wanted, long nowMs, List<ShareEffect> effects) {
        if (count() > 0 && !wanted) {
            archive(runs.start(), runs.end() - 1);
        } else if (count() > 0 && attempts.begin(nowMs)) {
            sent = new ArrayList<>();
            long left = LETTERS_AT_A_TIME;
            for (Run run : runs.all()) {
                if (left > 0 && run.state().awaitsLetter()) {
                    sent.add(run.within(run.first(), run.first() + left - 1));
                    left -= run.size();
                }
            }
            effects.add(new ShareEffect.WriteLetters(List.copyOf(sent)));
        }
    }

    void written(long below, long nowMs) {
        attempts.ended(true, nowMs);
        for (Run run : sent) {
            if (run.first() < below) {
                archive(run.first(), Math.min(run.last(), below - 1));
            }
        }
    }

    void failed(long nowMs) {
        attempts.ended(false, nowMs);
    }

    private void archive(long first, long last) {
        for (Run run : runs.within(first, last)) {
            if (run.state().awaitsLetter()) {
                runs.put(run.changedTo(RecordState.ARCHIVED, writes.change()));
            }
        }
    }

    long nextDeadlineMs() {
        return count() == 0 ? Long.MAX_VALUE : attempts.dueMs();
    }
}
