package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and removes partition logs, one at a time for each name: the directory of a deleted topic must be gone before
 * a new topic of the same name gets its own. Work that waits for a name holds no thread meanwhile. Otherwise the
 * waiting work could occupy all threads, and none would be left to remove the old logs.
 *
 * <p>May be called on any thread, except the methods marked "Blocking".
 */
public final class LogStore {
    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    private record Waiting(PartitionId id, Runnable granted) {}

    private final DataDirectory directory;
    private final Path root;
    /** Names whose directory exists or may be created, with the partition that each belongs to. */
    private final Map<LogName, PartitionId> taken = new HashMap<>();

    private final Map<LogName, ArrayDeque<Waiting>> waiting = new HashMap<>();

    private final BiConsumer<LogName, IOException> onFailure;
    private final LogStartStore starts;
    private final DiskRoom room;

    public LogStore(DataDirectory directory, Path root) {
        this(directory, root, new DiskRoom(0), (name, problem) -> {});
    }

    /** @param onFailure called on any thread when the disk has failed a log (R7.23); must not block */
    public LogStore(DataDirectory directory, Path root, DiskRoom room, BiConsumer<LogName, IOException> onFailure) {
        this.directory = directory;
        this.root = root;
        this.room = room;
        this.onFailure = onFailure;
        this.starts = new LogStartStore(directory);
        directory.logs().forEach(log -> taken.put(log.name(), log.id()));
    }

    public LogStartStore starts() {
        return starts;
    }

    /** B16: true if everything acknowledged of that log is synced, and a start after a loss of power will know it. */
    public boolean synced(LogName name) {
        return directory.synced(name);
    }

    /**
     * Blocking: records whether everything acknowledged of that log is synced. Pass false before the first unsynced
     * record is acknowledged.
     */
    public void synced(LogName name, boolean everything) throws IOException {
        directory.synced(name, everything);
    }

    public RecentHighWatermarks.Entry recentHighWatermark(PartitionId id) {
        return directory.recentHighWatermarks().of(id);
    }

    public DiskRoom room() {
        return room;
    }

    /** Called when a log can no longer be read or written. */
    public void failed(LogName name, IOException problem) {
        if (problem instanceof LostWritesException) {
            try {
                directory.distrustThisBoot();
            } catch (IOException e) {
                problem.addSuppressed(e);
            }
        }
        onFailure.accept(name, problem);
    }

    /**
     * Runs {@code granted} when {@link #create} may be called: at once, or on the thread that removes the last log with
     * that name. {@code granted} must not block.
     */
    public void whenFree(LogName name, PartitionId id, Runnable granted) {
        synchronized (taken) {
            if (taken.putIfAbsent(name, id) != null) {
                waiting.computeIfAbsent(name, ignored -> new ArrayDeque<>()).add(new Waiting(id, granted));
                return;
            }
        }
        granted.run();
    }

    /** Blocking: creates an empty log. Call this after {@link #whenFree}. */
    public OpenedLog create(LogName name, PartitionId id, LogSettings settings) throws IOException {
        return directory.createLog(name, id, settings);
    }

    /**
     * Blocking: closes the files of the log, and deletes its directory or sets it aside. If {@code log} is null, its
     * creation has failed, and this deletes what was left behind.
     */
    public void remove(LogName name, PartitionId id, SegmentLog log, Removal removal) throws IOException {
        if (log == null) {
            directory.discardUnfinished(name);
            free(name);
            return;
        }
        log.abandon();
        DataDirectory.FoundLog found = new DataDirectory.FoundLog(name, id, LogFileNames.directory(root, name));
        if (removal != Removal.DELETE) {
            directory.setLogAside(found, removal == Removal.DAMAGED);
            free(name);
            return;
        }
        Path renamed = directory.removeLog(found);
        free(name);
        directory.deleteRemoved(renamed);
    }

    /** Blocking: keeps the records of a log from {@code offset} on, because they may be committed (B27). */
    public void setAside(LogName name, SegmentLog log, long offset, String reason) throws IOException {
        SetAsideRecords.Range range = directory.keepRecords(name, log, offset);
        LOG.error(
                "[{}] the leader lacks the {}, which may have been acknowledged: {}. They were set aside in {}; see docs/operating/backup.md",
                name,
                range.offsets(),
                reason,
                range.directory());
    }

    private void free(LogName name) {
        Waiting next;
        synchronized (taken) {
            ArrayDeque<Waiting> queue = waiting.get(name);
            next = queue == null ? null : queue.poll();
            if (next == null) {
                taken.remove(name);
                waiting.remove(name);
            } else {
                taken.put(name, next.id());
            }
        }
        if (next != null) {
            next.granted().run();
        }
    }
}
