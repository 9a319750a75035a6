package io.tidemark.broker.core.share;

/**
 * Paces the records of a {@link SharedPartition} that fail again and again in a group without a delivery limit (Q4.19,
 * Q4.20). Such a record pauses, and then comes as a <i>retry</i>: by itself, because it may crash its member, and in
 * turns with the other records, because the members may be too slow for all retries that are due.
 */
final class Retries {
    /** So many deliveries need no pause, because most of their failures are the member's and not the record's. */
    static final int PROMPT_DELIVERIES = 3;

    private static final long FIRST_PAUSE_MS = 1_000;
    private static final int MOST_DOUBLINGS = 8;

    /** A retry has one more record for so many accepted ones in a row, so that the backlog of an outage drains fast. */
    private static final int ACCEPTED_PER_RECORD = 500;

    /** Pauses are not stored, so they have ended for a new leader. */
    private static final long LONG_AGO = Run.NO_PAUSE + 1;

    private final Runs runs;
    private long nowMs = LONG_AGO;
    private long acceptedInARow;

    /** True at first, so that a record that crashes each member after a load cannot stop the others. */
    private boolean othersFirst = true;

    Retries(Runs runs) {
        this.runs = runs;
    }

    private static boolean pauses(Run run, ShareLimits limits) {
        return run.state() == RecordState.AVAILABLE
                && limits.deliveries() == ShareLimits.NO_LIMIT
                && run.deliveries() >= PROMPT_DELIVERIES;
    }

    void timeIs(long ms) {
        nowMs = ms;
    }

    static Run loaded(Run run, ShareLimits limits) {
        return pauses(run, limits) ? run.pausedUntil(LONG_AGO) : run;
    }

    /** Returns a run whose delivery has failed, with its pause if it needs one. */
    Run failed(Run run, ShareLimits limits) {
        if (!pauses(run, limits)) {
            return run;
        }
        acceptedInARow = 0;
        long pauseMs = FIRST_PAUSE_MS << Math.min(run.deliveries() - PROMPT_DELIVERIES, MOST_DOUBLINGS);
        // The end is rounded up, so that neighbours that fail one after the other become one run again.
        long end = nowMs + pauseMs;
        return run.pausedUntil(end + Math.floorMod(-end, pauseMs / 2));
    }

    void accepted(Run run) {
        acceptedInARow += run.deliveries() > PROMPT_DELIVERIES ? run.size() : 0;
    }

    /** Chooses between the other records and the retry that has been due for longest. Null stands for no offer. */
    Span offer(Span others, long visibleEnd) {
        if (others != null && othersFirst) {
            return others;
        }
        for (Run run : runs.paused()) {
            if (run.pauseEndMs() > nowMs) {
                break;
            } else if (run.first() < visibleEnd && mayRetry(run)) {
                return new Span(run.first(), Math.min(run.last(), visibleEnd - 1));
            }
        }
        return others;
    }

    /** A retry splits its run. Without room for more runs, only the first one is split, so that the start can move. */
    private boolean mayRetry(Run run) {
        return run.size() == 1 || run.first() == runs.start() || !runs.isFull();
    }

    /** Returns the records from that offset on if their pause has ended; null if there is no such record. */
    Run dueAt(long offset) {
        Run run = runs.pausedFrom(offset);
        return run != null && run.first() == offset && run.pauseEndMs() <= nowMs ? run : null;
    }

    /** Returns the part of a member's demand that one retry may fill. */
    Demand portionOf(Demand demand) {
        long most = runs.isFull() ? 1 : 1 + acceptedInARow / ACCEPTED_PER_RECORD;
        return new Demand((int) Math.min(demand.records(), most), demand.rangeSize(), true);
    }

    /** @param toOthers true if the other records go before the next retry */
    void passTurn(boolean toOthers) {
        othersFirst = toOthers;
    }

    /** The next end of a pause; {@link Long#MAX_VALUE} if all have ended. */
    long nextDeadlineMs() {
        return runs.pauseEndAfter(nowMs);
    }
}
