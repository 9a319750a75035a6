package io.tidemark.broker.storage.directory;

import com.google.common.base.Throwables;
import java.util.Locale;

/**
 * Says whether the disk with the logs still has its reserve free, {@code log.dir.reserve.bytes} (G2.7). Without it this
 * broker takes no records from clients, so that followers, retention and the operator can still write. May be called on
 * any thread.
 */
public final class DiskRoom {
    /** Stands for a reserve of 2 % of the disk, but at most 2 GiB. */
    public static final long AUTOMATIC = -1;

    private static final long MOST_AUTOMATIC = 2L << 30;

    /**
     * @param freeBytes when the disk was last looked at
     * @param low true if clients' records are refused
     */
    private record State(long totalBytes, long freeBytes, long reserveBytes, boolean low) {}

    private final long configured;
    private volatile State state = new State(0, 0, 0, false);

    /** @param reserveBytes 0 for none, or {@link #AUTOMATIC} */
    public DiskRoom(long reserveBytes) {
        this.configured = reserveBytes;
    }

    /** Takes the present size and free space of the disk, bytes. A total of 0 means that they are unknown. */
    public void update(long total, long free) {
        long reserve = configured == AUTOMATIC ? Math.min(MOST_AUTOMATIC, total / 50) : configured;
        // A tenth more to end it: clients would fill a few freed bytes at once, and be refused again.
        long needed = reserve + (state.low ? reserve / 10 : 0);
        state = new State(total, free, reserve, total > 0 && free < needed);
    }

    /** True if clients' records are refused. */
    public boolean low() {
        return state.low;
    }

    /** The bytes that compaction may write in order to free more: all but half of the reserve, which followers need. */
    public long spareBytes() {
        State now = state;
        return now.reserveBytes == 0 ? Long.MAX_VALUE : now.freeBytes - now.reserveBytes / 2;
    }

    /** True if the problem is a full disk, which has not failed (D5). Java has nothing but the text to tell. */
    public boolean explains(Throwable problem) {
        return state.totalBytes > 0 && state.freeBytes == 0
                || Throwables.getCausalChain(problem).stream()
                        .map(cause -> String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT))
                        .anyMatch(text -> text.contains("no space left") || text.contains("quota exceeded"));
    }

    /** 0 if unknown. */
    public long totalBytes() {
        return state.totalBytes;
    }

    public long freeBytes() {
        return state.freeBytes;
    }

    public long reserveBytes() {
        return state.reserveBytes;
    }
}
