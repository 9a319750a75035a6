package io.tidemark.broker.core.replica;

/**
 * Decides whether a follower fetches further records while it syncs the last ones (B50). Otherwise each answer just
 * misses a sync, and a busy follower needs two syncs for one acknowledgement.
 */
public final class FetchAhead {
    /** Stands for the written end in a fetch of a follower that does not fetch ahead. */
    public static final long OFF = -1;

    /** Stands for the written end if the follower has dropped an answer, and needs the records at its fetch offset again. */
    public static final long AGAIN = 0;

    /** A follower asks for no further records of a partition while so many bytes wait for a sync. */
    static final long MOST_BYTES = 4 << 20;

    /** Up to this time of a sync, the further fetches are not worth their cost. */
    private static final long FAST_SYNC_MICROS = 500;

    private final LogView log;

    /**
     * The bytes that wait for a sync, in two parts. The older part ends at {@link #olderEnd}, where the sync in progress
     * usually ends too. If that sync covers more, the sum is too high until the next one.
     */
    private long olderBytes;

    private long newerBytes;
    private long olderEnd;

    /** True from an answer that the follower has dropped until it takes one. */
    private boolean dropped;

    FetchAhead(LogView log) {
        this.log = log;
    }

    /**
     * A far follower needs this with any disk, or its leader could not send records behind those that are on their way (RK11).
     *
     * @param syncMicros the usual time of a small sync on the follower's disk; 0 if unknown
     */
    public static boolean pays(long syncMicros, long roundTripMs) {
        return syncMicros > FAST_SYNC_MICROS || roundTripMs >= FetchOverlap.LEAST_ROUND_TRIP_MS;
    }

    /** Returns the written end for the next fetch, {@link #AGAIN} or {@link #OFF}. */
    long writtenEnd() {
        if (log.incomplete()) {
            // Each answer may change the completeness or the settlement, which needs a log without unsynced records.
            return OFF;
        }
        if (log.allCounts()) {
            return dropped ? AGAIN : log.end();
        }
        // R4.5 compares the fetch offset with the last epoch, so that must be the epoch of the last synced record.
        boolean oneEpoch = log.end() > log.logStart()
                && log.epochs().epochAt(log.end() - 1) == log.epochs().latestEpoch();
        return oneEpoch && !dropped && olderBytes + newerBytes < MOST_BYTES ? log.stagedEnd() : OFF;
    }

    void dropped(boolean lastAnswer) {
        dropped = lastAnswer;
    }

    /** Called after batches of so many bytes were staged. */
    void staged(int bytes) {
        if (olderBytes == 0) {
            olderBytes = bytes;
            olderEnd = log.stagedEnd();
        } else {
            newerBytes += bytes;
        }
    }

    /** Called after further records have begun to count. */
    void synced() {
        if (log.end() >= olderEnd) {
            olderBytes = log.allCounts() ? 0 : newerBytes;
            olderEnd = log.allCounts() ? 0 : log.stagedEnd();
            newerBytes = 0;
        }
    }
}
