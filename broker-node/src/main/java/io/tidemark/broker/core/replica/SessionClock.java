package io.tidemark.broker.core.replica;

/**
 * Remembers when a follower last fetched in one session, and as which incarnation. All partitions of the session share
 * it, so that partitions that an incremental fetch does not name need no update (B14).
 */
public final class SessionClock {
    /** The most that one reported pause counts after a calm time. */
    private static final long FIRST_PAUSE_MS = 400;

    private final Peak pauses = new Peak(FIRST_PAUSE_MS);

    /** Receipt time of the session's last fetch, monotonic milliseconds; never goes back. */
    private long lastFetchMs = FollowerProgress.NEVER;
    /** Broker epoch of that fetch, -1 if the sender has none. */
    private long brokerEpoch = -1;
    /** True if the session has fetched more than once, which shows that the follower received the first answer. */
    private boolean continued;
    /** True until the connection of the last fetch is closed. */
    private boolean connected;

    public void fetched(long nowMs, long epoch) {
        continued |= lastFetchMs != FollowerProgress.NEVER;
        lastFetchMs = Math.max(lastFetchMs, nowMs);
        brokerEpoch = epoch;
        connected = true;
    }

    /** The follower reports that it has stood still for this long since its previous fetch (B25). */
    public void paused(long pauseMs, long nowMs) {
        if (pauseMs > 0) {
            pauses.add(pauseMs, nowMs);
        }
    }

    /** The longest recent pause that the follower has reported. */
    public long longestPauseMs(long nowMs) {
        return pauses.ms(nowMs);
    }

    /** The connection of the last fetch is closed (R4.11, B24). */
    public void disconnected() {
        connected = false;
    }

    public boolean connected() {
        return connected;
    }

    boolean continued() {
        return continued;
    }

    public long lastFetchMs() {
        return lastFetchMs;
    }

    public long brokerEpoch() {
        return brokerEpoch;
    }
}
