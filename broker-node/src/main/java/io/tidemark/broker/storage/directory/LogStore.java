package io.tidemark.broker.storage.directory;

import com.google.common.collect.Maps;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalHome;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, renames and removes partition logs, one at a time for each name: the folder of a deleted topic must go
 * before a new topic of the same name gets its own. Work that waits for a name holds no thread meanwhile. Otherwise the
 * waiting work could occupy all threads, and none would be left to remove the old logs.
 *
 * <p>May be called on any thread, except the methods marked "Blocking".
 */
public final class LogStore {
    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    final DataDirectory directory;
    final Claims claims = new Claims();
    /** The folders in this directory that hold inactive copies of logs. */
    final List<SpareFolder> spare = new CopyOnWriteArrayList<>();
    /** Renames hold the write lock, and all other work on a folder's name the read lock. */
    private final ReadWriteLock names = new ReentrantReadWriteLock();
    /** True while a thread renames, or is about to. It stays so after a failure. */
    private final AtomicBoolean renaming = new AtomicBoolean();
    /** The failure of a rename, or null. After one, the name of a folder is unknown until the next start. */
    private IOException unsettled;

    private final BiConsumer<LogName, IOException> onFailure;
    private final LogStartStore starts;
    private final LogRemovals removals;
    private final DiskRoom room;

    public LogStore(DataDirectory directory, Path root) {
        this(directory, root, new DiskRoom(0), (name, problem) -> {});
    }

    /** @param onFailure called on any thread when the disk has failed a log (R7.23); must not block */
    public LogStore(DataDirectory directory, Path root, DiskRoom room, BiConsumer<LogName, IOException> onFailure) {
        this.directory = directory;
        this.removals = new LogRemovals(this, root);
        this.room = room;
        this.onFailure = onFailure;
        this.starts = new LogStartStore(directory);
        directory.logs().forEach(log -> claims.found(log.name(), log.id()));
    }

    /** Lets the logs share their syncs from now on, unless the settings turn that off. Call this once all are recovered. */
    public void startJournal(JournalSettings settings, Journal.Threads threads) {
        if (settings.bytes() > 0) {
            directory.startJournal(settings, new Home(), threads);
        }
    }

    private final class Home implements JournalHome {
        @Override
        public long totalBytes() {
            return room.totalBytes();
        }

        @Override
        public long spareBytes() {
            return room.totalBytes() <= 0 ? Long.MAX_VALUE : room.freeBytes() - room.reserveBytes();
        }

        @Override
        public void beforeFirstFrame() throws IOException {
            directory.markAsJournaled();
        }

        @Override
        public void failed(IOException problem) {
            LogStore.this.failed(null, problem);
        }
    }

    public LogStartStore starts() {
        return starts;
    }

    /** True if everything acknowledged of that log is synced, and a start after a loss of power will know it (B16). */
    public boolean synced(Claim claim) {
        LogName name = claim.held;
        boolean synced = directory.synced(name);
        return name.equals(claim.held) ? synced : synced(claim);
    }

    /**
     * Blocking: records whether everything acknowledged of that log is synced. Pass false before the first unsynced
     * record is acknowledged.
     */
    public void synced(Claim claim, boolean everything) throws IOException {
        underName(claim, name -> {
            directory.synced(name, everything);
            return null;
        });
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
     * Runs {@code granted} when {@link #newLog} may be called: at once, or on the thread that removes the last log with
     * that name. {@code granted} must not block.
     */
    public void whenFree(Claim claim, Runnable granted) {
        claims.await(claim, granted);
    }

    /** Returns the claim of a log that the start has found. */
    public Claim found(LogName name, PartitionId id) {
        return claims.found(name, id);
    }

    /** Returns an empty log that has no files yet. Call this after {@link #whenFree}. */
    public NewLog newLog(Claim claim, LogSettings settings) {
        return new NewLog(directory, claim.held, claim.id, settings);
    }

    /** Blocking: creates the files of that log. */
    public OpenedLog create(Claim claim, NewLog log) throws IOException {
        OpenedLog opened = log.create();
        claims.created(claim);
        renameDue(Runnable::run);
        return opened;
    }

    /** Gives the folder that name as soon as it is free, on one of these threads. The log stays in use. */
    public void rename(Claim claim, LogName name, Executor blocking) {
        claims.want(claim, name);
        renameDue(blocking);
    }

    /** Announces {@link #remove}. All announced removals share the writes of the checkpoints. */
    public void leaves(Claim claim) {
        claims.leaves(claim);
    }

    void renameDue(Executor blocking) {
        if (claims.hasRenames() && renaming.compareAndSet(false, true)) {
            blocking.execute(() -> {
                if (renameOnce()) {
                    renaming.set(false);
                    renameDue(Runnable::run);
                }
            });
        }
    }

    /** All logs that are due share the writes of the checkpoints. Returns false if no more can be renamed. */
    private boolean renameOnce() {
        Map<LogName, LogName> renames = new LinkedHashMap<>();
        names.writeLock().lock();
        try {
            Map<Claim, LogName> next = claims.takeRenames();
            Map<Claim, LogName> old = Maps.toMap(next.keySet(), claim -> claim.held);
            next.forEach((claim, name) -> renames.put(claim.held, name));
            boolean open =
                    next.isEmpty() || directory.rename(renames, () -> next.forEach((claim, name) -> claim.held = name));
            if (open) {
                old.forEach(claims::free);
            }
            return open;
        } catch (IOException e) {
            unsettled = e;
            failed(renames.keySet().iterator().next(), e);
            return false;
        } finally {
            names.writeLock().unlock();
        }
    }

    interface OnFolder<T> {
        T run(LogName name) throws IOException;
    }

    <T> T underName(Claim claim, OnFolder<T> work) throws IOException {
        return withoutRenames(() -> work.run(claim.held));
    }

    interface OnFolders<T> {
        T run() throws IOException;
    }

    /** Runs work during which every claim keeps its name. */
    <T> T withoutRenames(OnFolders<T> work) throws IOException {
        names.readLock().lock();
        try {
            if (unsettled != null) {
                throw new IOException("the rename of a log has failed", unsettled);
            }
            return work.run();
        } finally {
            names.readLock().unlock();
        }
    }

    /**
     * Closes the files of the log, and deletes its directory or sets it aside. All removals share one of these threads.
     * If {@code log} is null, its creation has failed, and this deletes what was left behind.
     *
     * @param done receives what the removal has thrown, or null; called on that thread
     */
    public void remove(Claim claim, SegmentLog log, Removal removal, Executor blocking, Consumer<Throwable> done) {
        removals.add(new LogRemovals.Request(claim, log, removal, done), blocking);
    }

    /** Blocking: keeps the records of a log from {@code offset} on, because they may be committed (B27). */
    public void setAside(Claim claim, SegmentLog log, long offset, String reason) throws IOException {
        SetAsideRecords.Range range = underName(claim, name -> directory.keepRecords(name, log, offset));
        LOG.error(
                "[{}] the leader lacks the {}, which may have been acknowledged: {}. They were set aside in {}; see docs/operating/backup.md",
                range.log(),
                range.offsets(),
                reason,
                range.directory());
    }
}
