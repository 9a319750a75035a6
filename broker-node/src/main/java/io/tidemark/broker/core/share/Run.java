package io.tidemark.broker.core.share;

import java.util.Objects;

/**
 * A run: a range of consecutive records of a share partition that are in the same state, from {@code first} to {@code
 * last}, both included (Q4.1). Keeping the state by range saves an entry for each record.
 *
 * @param origin the range in which the records were first acquired (Q4.7); null if there is none, if they pause, or if
 *     they will not be handed out again
 * @param hold null unless the records are held
 * @param pauseEndMs available records come as retries from this time on (Q4.19); otherwise {@link #NO_PAUSE}
 * @param change the number of the last change that must be written; 0 if there was none since the load
 */
public record Run(
        long first,
        long last,
        RecordState state,
        int deliveries,
        Span origin,
        Hold hold,
        long pauseEndMs,
        long change) {
    public static final long NO_PAUSE = Long.MIN_VALUE;

    /** The protocol and the stored state have 16 bits for the count, and a lower count would lose there (Q3.6). */
    static final int MOST_DELIVERIES = Short.MAX_VALUE;

    /** The lock of a member, in monotonic milliseconds. */
    public record Hold(String member, long sinceMs, long deadlineMs) {}

    /** Returns a range of available records without a recorded delivery. */
    static Run untouched(long first, long last) {
        return new Run(first, last, RecordState.AVAILABLE, 0, null, null, NO_PAUSE, 0);
    }

    public long size() {
        return last - first + 1;
    }

    /** True also after the end of the pause, until the records are handed out. */
    public boolean isPaused() {
        return pauseEndMs != NO_PAUSE;
    }

    boolean isHeldBy(String member) {
        return hold != null && hold.member().equals(member);
    }

    /** Returns the part between these offsets, which must overlap this run. */
    Run within(long from, long to) {
        return new Run(Math.max(first, from), Math.min(last, to), state, deliveries, origin, hold, pauseEndMs, change);
    }

    Run from(Span range) {
        return new Run(first, last, state, deliveries, range, hold, pauseEndMs, change);
    }

    Run acquired(Hold by) {
        return new Run(
                first, last, RecordState.HELD, Math.min(deliveries + 1, MOST_DELIVERIES), origin, by, NO_PAUSE, change);
    }

    Run pausedUntil(long endMs) {
        return new Run(first, last, state, deliveries, null, null, endMs, change);
    }

    Run renewed(long deadlineMs) {
        return new Run(
                first,
                last,
                state,
                deliveries,
                origin,
                new Hold(hold.member(), hold.sinceMs(), deadlineMs),
                NO_PAUSE,
                change);
    }

    Run changedTo(RecordState next, long number) {
        return new Run(
                first, last, next, deliveries, next == RecordState.AVAILABLE ? origin : null, null, NO_PAUSE, number);
    }

    /** True if the next run differs in nothing that matters. */
    boolean joins(Run next) {
        return state.done() && next.state.done()
                || state == next.state
                        && deliveries == next.deliveries
                        && pauseEndMs == next.pauseEndMs
                        && Objects.equals(origin, next.origin)
                        && Objects.equals(hold, next.hold);
    }

    /** The greater state and deliveries win, so that the result replaces both runs in the stored state, too (Q3.6). */
    Run joined(Run next) {
        return new Run(
                first,
                next.last,
                state.code() >= next.state.code() ? state : next.state,
                Math.max(deliveries, next.deliveries),
                origin,
                hold,
                pauseEndMs,
                Math.max(change, next.change));
    }

    /**
     * Returns the form to store. A delivery is written only when it has ended, so held records are stored as available,
     * with one delivery less (Q4.12).
     */
    ShareMemory.Stored stored() {
        return hold == null
                ? new ShareMemory.Stored(first, last, state.code(), deliveries)
                : new ShareMemory.Stored(first, last, RecordState.AVAILABLE.code(), deliveries - 1);
    }
}
