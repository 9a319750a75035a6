package io.tidemark.broker.core.sync;

/**
 * Tracks the writes of one log that no sync covers yet, and decides when the log's own settings demand a sync. Times are monotonic
 * milliseconds.
 *
 * <p>{@code flush.ms} and {@code log.unsynced.max.ms} both count from the oldest such write. The latter is left to a
 * {@link SyncSchedule}. The former has a timer of its own, so that the rate limit of that schedule cannot delay it.
 */
public final class UnsyncedWrites {
    /** Stands for no write, no timer and no limit. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Timers are no longer than this, because a timer keeps a removed partition in memory. */
    static final long LONGEST_TIMER_MS = 60_000;

    /** The time of the oldest write that no sync covers yet. */
    private long oldestMs = NEVER;

    /** The time of the oldest write that the sync in progress covers. */
    private long oldestSyncingMs = NEVER;

    /** The time of the earliest timer for {@code flush.ms}. */
    private long timerMs = NEVER;

    /** True if something has happened that may make a sync due. */
    private boolean undecided;

    /** True if a sync is to begin as soon as none is in progress. */
    private boolean demanded;

    /** Notes records that a killed process has left in the page cache. */
    public void recovered(long nowMs) {
        oldestMs = Math.min(oldestMs, nowMs);
    }

    public void wrote(long nowMs) {
        oldestMs = Math.min(oldestMs, nowMs);
        undecided = true;
    }

    /** Asks for a sync whatever the settings say, or withdraws that demand. */
    public void demand(boolean wanted) {
        demanded = wanted;
    }

    /** True if {@link #decide} must be called, which it need not be for an idle log. */
    public boolean undecided() {
        return undecided;
    }

    /**
     * Returns true if a sync is to begin now.
     *
     * @param syncing true if a sync is in progress; {@link #reopen} is called when it has ended
     * @param needed true if acknowledgements wait for a sync, or if the log has reached its limit of unsynced records or bytes
     */
    public boolean decide(boolean syncing, boolean needed) {
        undecided = false;
        return !syncing && (needed || demanded);
    }

    /** Returns true if a sync must be decided on again although no write may follow. */
    public boolean reopen(boolean acknowledgementsWait) {
        boolean again = demanded || acknowledgementsWait;
        undecided |= again;
        return again;
    }

    /** Notes a sync that covers all writes so far. */
    public void syncBegins() {
        oldestSyncingMs = oldestMs;
        oldestMs = NEVER;
    }

    /** @param limitReached true if the records that came during the sync have reached {@code flush.messages} */
    public void syncEnded(boolean limitReached) {
        oldestSyncingMs = NEVER;
        demanded |= limitReached;
    }

    /** Returns the time of the oldest write that no sync covers yet, or {@link #NEVER}. */
    public long oldestMs() {
        return oldestMs;
    }

    /** Returns the age of the oldest write whose sync has not ended; 0 if there is none. */
    public long ageMs(long nowMs) {
        return nowMs - Math.min(nowMs, Math.min(oldestMs, oldestSyncingMs));
    }

    /** Returns the time for a new timer that calls {@link #timerFired}; {@link #NEVER} if none is needed. */
    public long takeTimer(long nowMs, long flushMs) {
        if (flushMs == NEVER || oldestMs == NEVER || demanded) {
            return NEVER;
        }
        long atMs = nowMs + Math.clamp(flushMs - (nowMs - oldestMs), 0, LONGEST_TIMER_MS);
        if (atMs >= timerMs) {
            return NEVER;
        }
        timerMs = atMs;
        return atMs;
    }

    /** Returns true if a write has waited as long as {@code flush.ms} allows. Otherwise {@link #takeTimer} must follow. */
    public boolean timerFired(long nowMs, long flushMs) {
        timerMs = nowMs >= timerMs ? NEVER : timerMs;
        return oldestMs != NEVER && nowMs - oldestMs >= flushMs;
    }
}
