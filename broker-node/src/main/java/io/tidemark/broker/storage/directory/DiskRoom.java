package io.tidemark.broker.storage.directory;

import com.google.common.base.Throwables;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.node.DiskSpace;
import java.util.Locale;

/**
 * Says whether the disk with the logs still has its reserve free, {@code log.dir.reserve.bytes} (G2.7). Without it this
 * broker takes no records from clients, so that followers, retention and the operator can still write. May be called on
 * any thread.
 */
public final class DiskRoom {
    /** Stands for a reserve of 2 % of the disk, but at most 2 GiB. */
    public static final long AUTOMATIC = -1;

    /**
     * @param space when the disk was last looked at
     * @param low true if clients' records are refused
     */
    private record State(DiskSpace space, long reserveBytes, boolean low) {}

    private final long configured;
    private volatile State state = new State(new DiskSpace(0, 0), 0, false);

    /** @param reserveBytes 0 for none, or {@link #AUTOMATIC} */
    public DiskRoom(long reserveBytes) {
        this.configured = reserveBytes;
    }

    /** Takes the present size and free space of the disk, bytes. A total of 0 means that they are unknown. */
    public void update(long total, long free) {
        update(new DiskSpace(total, free));
    }

    public void update(DiskSpace space) {
        long reserve = configured == AUTOMATIC ? DiskFill.automaticReserve(space.total()) : configured;
        // A tenth more to end it: clients would fill a few freed bytes at once, and be refused again.
        long needed = reserve + (state.low ? reserve / 10 : 0);
        state = new State(space, reserve, space.total() > 0 && space.usable() < needed);
    }

    /** True if clients' records are refused. */
    public boolean low() {
        return state.low;
    }

    /** The bytes that compaction may write in order to free more: all but half of the reserve, which followers need. */
    public long spareBytes() {
        State now = state;
        return now.reserveBytes == 0 ? Long.MAX_VALUE : now.space.usable() - now.reserveBytes / 2;
    }

    /** True if the problem is a full disk, which has not failed (D5). Java has nothing but the text to tell. */
    public boolean explains(Throwable problem) {
        return totalBytes() > 0 && freeBytes() == 0
                || Throwables.getCausalChain(problem).stream()
                        .map(cause -> String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT))
                        .anyMatch(text -> text.contains("no space left") || text.contains("quota exceeded"));
    }

    /** As last measured. */
    public DiskSpace space() {
        return state.space;
    }

    /** 0 if unknown. */
    public long totalBytes() {
        return state.space.total();
    }

    public long freeBytes() {
        return state.space.usable();
    }

    public long reserveBytes() {
        return state.reserveBytes;
    }
}
