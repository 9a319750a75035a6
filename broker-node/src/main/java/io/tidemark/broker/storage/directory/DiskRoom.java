package io.tidemark.broker.storage.directory;

import com.google.common.base.Throwables;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.node.DiskSpace;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks the free space of one data directory against its reserve, {@code log.dir.reserve.bytes} (G2.7). Below the
 * reserve the directory takes no records from clients, so that followers, retention and the operator can still write.
 * Copies of replicas and compaction ask here how much they may write. May be called on any thread.
 */
public final class DiskRoom {
    /** Stands for a reserve of 2 % of the disk, but at most 2 GiB. */
    public static final long AUTOMATIC = -1;

    /** Asks the file system. */
    public interface Probe {
        DiskSpace read() throws IOException;
    }

    /**
     * @param space the last measurement of the disk
     * @param low true if clients' records are refused
     * @param copied the bytes that {@code account} had counted as written before that measurement
     */
    private record State(DiskSpace space, long reserveBytes, boolean low, CopyAccounts.Account account, long copied) {}

    private final long configured;
    private final CopyAccounts accounts;
    private final Map<PartitionId, Long> waiting = new ConcurrentSkipListMap<>();
    private volatile State state;

    /** For a directory that shares its file system with no other. */
    public DiskRoom(long reserveBytes) {
        this(reserveBytes, new CopyAccounts());
    }

    /**
     * @param reserveBytes 0 for none, or {@link #AUTOMATIC}
     * @param accounts the same for all directories of a broker
     */
    public DiskRoom(long reserveBytes, CopyAccounts accounts) {
        this.configured = reserveBytes;
        this.accounts = accounts;
        this.state = new State(new DiskSpace(0, 0), 0, false, accounts.of(""), 0);
    }

    /** Takes the present size and free space of the disk, bytes. A total of 0 means that they are unknown. */
    public void update(long total, long free) {
        update(new DiskSpace(total, free), written(state.account));
    }

    /**
     * Blocking: measures the disk. The result may lack the bytes that copies write meanwhile, so these still count as
     * used.
     */
    public void measure(Probe probe) throws IOException {
        long copied = written(state.account);
        update(probe.read(), copied);
    }

    private void update(DiskSpace space, long copied) {
        long reserve = configured == AUTOMATIC ? DiskFill.automaticReserve(space.total()) : configured;
        // The refusal ends only a tenth above the reserve, because clients would fill a few freed bytes at once.
        long needed = reserve + (state.low ? reserve / 10 : 0);
        CopyAccounts.Account account = accounts.of(space.volume());
        state = new State(
                space,
                reserve,
                space.total() > 0 && space.usable() < needed,
                account,
                account == state.account ? copied : written(account));
    }

    private static long written(CopyAccounts.Account account) {
        synchronized (account) {
            return account.written;
        }
    }

    CopyAccounts.Account account() {
        return state.account;
    }

    /** True if the other directory is on the same file system. */
    public boolean sharesDiskWith(DiskRoom other) {
        return account() == other.account();
    }

    /**
     * Returns the bytes that further copies of replicas may write (D13); below 0 if the disk is fuller than they leave
     * it.
     */
    public long roomForCopies() {
        State now = state;
        synchronized (now.account) {
            return now.space.total() <= 0
                    ? Long.MAX_VALUE
                    : now.space.usable()
                            - (now.account.written - now.copied)
                            - now.account.promised
                            - DiskFill.keptFromCopies(now.space.total(), now.reserveBytes);
        }
    }

    /** The part of the disk above its reserve that no copy begins to use. */
    long marginBytes() {
        State now = state;
        return Math.max(0, DiskFill.keptFromCopies(now.space.total(), now.reserveBytes) - now.reserveBytes);
    }

    /** True if copies have written to this file system since it was last measured. */
    public boolean isBeingFilled() {
        State now = state;
        return written(now.account) != now.copied;
    }

    /**
     * The replicas in this directory that wait for room, with the bytes that they need. Their partitions keep it up to
     * date.
     */
    public Map<PartitionId, Long> waiting() {
        return waiting;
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
