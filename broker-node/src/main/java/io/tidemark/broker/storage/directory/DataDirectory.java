package io.tidemark.broker.storage.directory;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.broker.storage.journal.JournalHome;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.broker.storage.log.CheckpointGuard;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogRecovery;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.broker.storage.log.StampNote;
import io.tidemark.model.Check;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One data directory: opens and removes its logs, and keeps its {@link PartitionFolders}, its
 * {@link Checkpoints} and its {@link LossEvidence} in step under one lock. All methods may block; they may be called on
 * any thread but an event loop. A run is one use of the directory, from its opening until it is closed or the broker
 * ends.
 *
 * <p>Start: {@link #open}, {@link #startLoading}, {@link #openLog} for each of {@link #logs}, {@link #allLogsOpened}.
 * Orderly stop: close every log, {@link #checkpointHighWatermarks}, {@link #closeCleanly}.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    public static final String HIGH_WATERMARKS = "replication-offset-checkpoint";
    public static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    public static final String LOG_STARTS = "log-start-offset-checkpoint";
    static final String FIRST_DIRTY = "cleaner-offset-checkpoint";

    /** A partition directory and the id of its partition, which includes the topic id. */
    public record FoundLog(LogName name, PartitionId id, Path directory) {}

    final Disk disk;
    final Path root;
    final OffsetIndex index;
    private final OptionalLong cleanBrokerEpoch;
    private final PartitionFolders folders;
    private final Checkpoints checkpoints;
    private final LossEvidence losses;
    private final RecentHighWatermarks recent;
    private final RemovedLogs removed;
    private final NewLogs newLogs;
    private final DirectoryFormat format;
    private final String runId;
    private final AtomicLong draws = new AtomicLong();

    /** The entries that the last run has left, from {@link #startLoading} until {@link #allLogsOpened}. */
    private volatile JournalContent replayed = JournalContent.NONE;

    /** Null unless {@link #startJournal} was called. */
    private volatile Journal journal;

    private final Map<LogName, SegmentLog> open = new HashMap<>();
    /** The mounts of the open logs, through which their folders are renamed or moved. */
    private final Map<LogName, LogMount> movable = new ConcurrentHashMap<>();
    /** True from {@link #startLoading} on. */
    private boolean loading;

    /** True from {@link #markAsTiered} on. */
    private boolean tiered;

    private volatile boolean closed;

    private DataDirectory(Disk disk, Path root, OffsetIndex index, Boot boot, String runId) throws IOException {
        this.disk = disk;
        this.root = root;
        this.index = index;
        this.cleanBrokerEpoch = CleanShutdownFile.read(disk, root);
        RunEvidence lastRun = RunEvidence.read(disk, root);
        this.checkpoints = new Checkpoints(disk, root);
        this.recent = new RecentHighWatermarks(disk, root);
        this.losses = new LossEvidence(disk, root, boot, runId, lastRun, checkpoints.witnessDamaged());
        this.folders = new PartitionFolders(disk, root);
        this.newLogs = new NewLogs(disk, root);
        this.format = new DirectoryFormat(disk, root);
        this.runId = runId;
        this.removed = new RemovedLogs(folders, checkpoints, newLogs, losses, index);
    }

    /**
     * Reads the directory {@code root}, which must exist, and deletes what is left of removed partitions. Damaged
     * checkpoints are rebuilt, with a warning (R9.25).
     *
     * @param runId differs from that of any other run
     */
    public static DataDirectory open(Disk disk, Path root, OffsetIndex index, Boot boot, String runId)
            throws IOException {
        return open(disk, root, index, boot, runId, BrokenMoves.NONE);
    }

    /**
     * Opens one of several directories. One that returns while the broker runs is recovered as after a loss of power
     * (D7).
     */
    public static DataDirectory open(
            Disk disk, Path root, OffsetIndex index, Boot boot, String runId, BrokenMoves moves) throws IOException {
        if (moves.alone()) {
            disk.delete(root.resolve(RunEvidence.FILE));
        }
        DataDirectory directory = new DataDirectory(disk, root, index, boot, runId);
        directory.newLogs.restore();
        if (!moves.elsewhere().isEmpty()) {
            // First, because a checkpoint that is written anew no longer shows its damage.
            directory.losses.keepDoubts();
            moves.end(disk, root, directory.checkpoints, directory.folders, directory.losses);
        }
        directory.read();
        return directory;
    }

    /** Opens a directory on a file system whose instance is unknown; see {@link Boot#mount}. */
    public static DataDirectory open(Disk disk, Path root, OffsetIndex index, String mount, String runId)
            throws IOException {
        return open(disk, root, index, new Boot(mount, ""), runId);
    }

    private void read() throws IOException {
        Set<LogName> expected = checkpoints.names();
        expected.addAll(losses.lastRun().syncedLogs());
        Set<LogName> missing = folders.list(expected, checkpoints.written());
        expected.removeAll(missing);
        expected.removeAll(foundNames());
        checkpoints.forget(expected);
        folders.deleteRemains();
        missing.removeAll(new RenameNote(disk, root).secondNames(foundNames()));
        losses.listed(foundNames(), missing);
        if (cleanBrokerEpoch.isEmpty() && disk.exists(root.resolve(CleanShutdownFile.NAME))) {
            LOG.warn("{} is damaged: recovering the logs as after a crash", root.resolve(CleanShutdownFile.NAME));
        }
        checkpoints.rebuild(disk, logs());
    }

    private Set<LogName> foundNames() {
        return logs().stream().map(FoundLog::name).collect(Collectors.toSet());
    }

    /**
     * The broker epoch of the last run if that stopped in order, else empty; valid until {@link #startLoading} (R7.4).
     * Also empty if the recovery points are damaged: after an orderly stop they say where each log ended, and without
     * them no loss would be noticed (R9.25).
     */
    public OptionalLong cleanBrokerEpoch() {
        return checkpoints.recoveryPointsDamaged() ? OptionalLong.empty() : cleanBrokerEpoch;
    }

    /** True if the last run was on this boot of the kernel and this mount, and no sync of it failed. */
    public boolean sameBoot() {
        return losses.sameBoot();
    }

    /**
     * Names the run since which this directory knows of every loss, and where it was used since; "" if unknown (B1).
     * The name of the run stays the same as long as no record acknowledged here can have been lost, except in the logs
     * that {@link #state} names. A run that finds records missing is recognised by that list, also by all later runs
     * until a controller has judged the logs: it may end before it can report the loss.
     *
     * @param synced true if this run acknowledges only synced records (B16)
     */
    public String evidence(boolean synced) {
        return losses.evidence(synced);
    }

    /**
     * True if no log but those that {@link #state} names can have lost records that the last run acknowledged (B1).
     * False if a sync of that run failed, if a damaged checkpoint could hide a loss, or if it was on another boot and
     * acknowledged unsynced records of all logs.
     *
     * @param synced true if this run acknowledges only synced records (B16)
     */
    public boolean nothingLost(boolean synced) {
        return losses.nothingLost(synced);
    }

    /** The broker epoch of the last run and the logs that miss records (B1). Complete once all logs are open. */
    public synchronized DirectoryState state() {
        return new DirectoryState(
                cleanBrokerEpoch.orElse(losses.lastRun().brokerEpoch()),
                losses.doubted(),
                losses.lastRun().incarnations());
    }

    /** The partition directories found at {@link #open}. */
    public List<FoundLog> logs() {
        return folders.found();
    }

    /**
     * The partitions among {@link #logs} whose names have a recovery point or a high watermark above 0. A name with 0
     * may be that of a new topic, which a log of an earlier one must not pass for.
     */
    public synchronized List<PartitionId> checkpointed() {
        Set<LogName> names = checkpoints.written();
        return logs().stream()
                .filter(log -> names.contains(log.name()))
                .map(FoundLog::id)
                .toList();
    }

    /**
     * Partition directories that have data but do not say which topic they belong to. They are kept, and renamed if
     * their name is needed.
     */
    public List<Path> unidentified() {
        return folders.unidentified();
    }

    /** Deletes the marker of the orderly stop (R7.4). Call this before the first log is opened. */
    public synchronized void startLoading() throws IOException {
        replayed = format.readJournal();
        if (replayed.damage().isPresent()) {
            LOG.warn(
                    "the journal is damaged: {}. Any log of this directory may lack records, so the controllers compare"
                            + " them with the other replicas; check the disk",
                    replayed.damage().get());
            losses.doubtAll(foundNames());
        }
        // First, because the steps below delete the checkpoint entries that show which logs are missing.
        losses.keepDoubts();
        CleanShutdownFile.delete(disk, root);
        keepOnlyFound();
        loading = true;
    }

    /**
     * Deletes checkpoint and index entries of logs that are gone: a run that ended while it removed a log leaves them
     * behind.
     */
    private void keepOnlyFound() throws IOException {
        Set<PartitionId> ids = logs().stream().map(FoundLog::id).collect(Collectors.toSet());
        checkpoints.keepOnly(foundNames());
        index.keepOnly(ids);
        recent.read(ids);
    }

    /**
     * Recovers a log that was found at the start. Not synchronized, so that several logs can be opened at the same
     * time.
     */
    public OpenedLog openLog(FoundLog log, LogSettings settings) throws IOException {
        return openLog(log, settings, true);
    }

    /**
     * @param own false if the log may have been copied here by hand: the stored log start offset then erases none of it
     */
    public OpenedLog openLog(FoundLog log, LogSettings settings, boolean own) throws IOException {
        LogRecovery.Known known;
        synchronized (this) {
            Check.that(loading, "startLoading comes before the first log");
            known = checkpoints.known(
                    log.name(), cleanBrokerEpoch.isPresent(), sameBoot(), own, losses.newCache(), replayed);
        }
        // If only synced records were acknowledged, a torn end is no loss, whatever the topic asks for now.
        boolean synced = settings.disk().synced() || losses.lastRun().synced(log.name());
        return recover(log, settings.withSynced(synced), known);
    }

    void makeWayFor(LogName name, PartitionId id) throws IOException {
        Path directory = LogFileNames.directory(root, name);
        synchronized (this) {
            Check.that(loading, "startLoading comes before the first log");
            // A new log must not inherit what is stored for an earlier topic of the same name.
            removed.makeWayFor(name, id);
            forget(name);
            folders.makeWayFor(name);
        }
        Check.that(!disk.exists(directory), "a partition directory is created once: %s", directory);
        index.deleteLog(id);
    }

    /** Does not block. */
    LogMount mountAt(Path folder, LogName name) {
        LogMount mount = new LogMount(new MovableFolder(disk, folder, name));
        mount.tie(index, guardOf(mount.folder));
        return mount;
    }

    private OpenedLog recover(FoundLog log, LogSettings settings, LogRecovery.Known known) throws IOException {
        LogMount mount = mountAt(log.directory(), log.name());
        OpenedLog opened =
                LogRecovery.open(mount.folder, mount.index(), log.id(), log.directory(), settings, known, mount);
        if (!opened.log().damage().lost().isEmpty()) {
            long committed = Math.max(known.highWatermark(), recent.of(log.id()).offset());
            opened = truncateAtUncommittedLoss(opened, Math.max(committed, opened.highWatermark()), mount);
        }
        synchronized (this) {
            opened.log().cleaned().firstDirty(checkpoints.firstDirty(log.name()));
            open.put(log.name(), opened.log());
            movable.put(log.name(), mount);
        }
        return opened;
    }

    /**
     * Truncates a log at its first lost segment that is not known to be committed, and sets the records behind that
     * aside (G3.13). No other replica may have that segment, and then no follower of this one could ever get past it.
     */
    private OpenedLog truncateAtUncommittedLoss(OpenedLog opened, long committed, LogMount mount) throws IOException {
        SegmentLog log = opened.log();
        OffsetRange lost = log.damage().lost().stream()
                .filter(range -> range.to() > committed)
                .findFirst()
                .orElse(null);
        if (lost == null) {
            return opened;
        }
        mount.beforeLoss();
        String aside = "";
        if (lost.to() < log.logEndOffset()) {
            SetAsideRecords.Range kept =
                    new SetAsideRecords(mount.folder, root).keep(mount.folder.name(), log, index, lost.from());
            aside = ". The records behind them were set aside in " + kept.directory();
        }
        if (lost.from() < log.logStartOffset()) {
            log.truncation().fullyAndStartAt(log.logStartOffset());
        } else {
            log.truncation().to(lost.from());
        }
        LOG.warn(
                "[{}] the log was cut, because the lost {} may not be committed. It continues from the leader{}",
                mount.folder.name(),
                lost,
                aside);
        return new OpenedLog(log, Math.min(opened.highWatermark(), log.logEndOffset()), true);
    }

    private CheckpointGuard guardOf(MovableFolder folder) {
        return new CheckpointGuard() {
            /** True once the checkpoints name the log. Later leader epochs then do not wait for the lock. */
            private volatile boolean named;

            @Override
            public void beforeCut(long recoveryPoint, long end) throws IOException {
                synchronized (DataDirectory.this) {
                    checkpoints.beforeCut(folder.name(), recoveryPoint, end);
                }
            }

            @Override
            public void beforeLoss() throws IOException {
                synchronized (DataDirectory.this) {
                    losses.doubt(folder.name());
                }
            }

            @Override
            public void beforeBase() throws IOException {
                markAsTiered();
            }

            @Override
            public long newStamp() {
                return StampNote.of(randomBits());
            }

            @Override
            public void beforeNewStamp() throws IOException {
                unlist(folder.name());
            }

            @Override
            public void beforeRecords() throws IOException {
                if (!named) {
                    synchronized (DataDirectory.this) {
                        nameInCheckpoints(List.of(folder.name()));
                    }
                    named = true;
                }
            }
        };
    }

    /**
     * Makes sure that the checkpoints name these open logs, because a start misses only the folders of named logs (B1).
     * A write names all open logs, so the partitions of a new topic share it.
     */
    private void nameInCheckpoints(List<LogName> logs) throws IOException {
        List<LogName> present = logs.stream().filter(open::containsKey).toList();
        boolean unlisted = present.stream().anyMatch(log -> newLogs.lacks(log, open.get(log)));
        if (unlisted || !present.stream().allMatch(checkpoints::has)) {
            // First, or a loss of power could keep the name of a new log without its folder.
            disk.syncDirectory(root);
            if (unlisted) {
                newLogs.add(open);
            }
            checkpoints.add(open.keySet());
        }
    }

    /** Ends the line of a log in {@link NewLogs}. The log must be flushed, or have no record. */
    synchronized void unlist(LogName name) throws IOException {
        newLogs.forget(List.of(name));
    }

    /** The run's id is random, so that the simulation stays repeatable and a broker's numbers cannot be guessed. */
    private long randomBits() {
        return Hashing.sha256()
                .hashString(runId + " " + root + " " + draws.incrementAndGet(), StandardCharsets.UTF_8)
                .asLong();
    }

    /** Lets the logs share their syncs from now on. Call this after {@link #allLogsOpened}. */
    void startJournal(JournalSettings settings, JournalHome home, Journal.Threads threads) {
        journal = new Journal(disk, root, randomBits(), settings, home, threads);
    }

    /** Returns null if every log syncs its own segment. Does not block. */
    Journal journal() {
        return journal;
    }

    synchronized void markAsJournaled() throws IOException {
        if (closed) {
            throw new IOException(root + " is closed");
        }
        format.markAsJournaled();
    }

    /** Makes earlier versions refuse this directory: they would take the first segment of a log for its start (H9). */
    synchronized void markAsTiered() throws IOException {
        if (!tiered) {
            format.markAsTiered();
        }
        tiered = true;
    }

    LogMount mount(LogName name) {
        return movable.get(name);
    }

    /** Stores the offsets of a log that is about to arrive (D9). */
    synchronized void expect(LogName name, long logStart, long highWatermark, long recoveryPoint, long firstDirty)
            throws IOException {
        checkpoints.expect(name, logStart, highWatermark, recoveryPoint, firstDirty);
    }

    /** Takes over an open log whose folder is new, or has arrived from another directory (D9). */
    synchronized void adopt(SegmentLog log, LogMount mount) {
        mount.tie(index, guardOf(mount.folder));
        open.put(mount.folder.name(), log);
        movable.put(mount.folder.name(), mount);
    }

    /** Returns the committed records of an open log, as far as this directory has stored its high watermark. */
    private synchronized SpareFolder.Committed committed(FoundLog found) {
        long mark = Math.max(recent.of(found.id()).offset(), checkpoints.highWatermark(found.name()));
        return SpareFolder.Committed.of(open.get(found.name()), mark);
    }

    /**
     * Call this when every log of {@link #logs} was recovered, and only then: a later start on this boot will rely on
     * what this one has verified.
     */
    public void allLogsOpened() throws IOException {
        allLogsOpened(false);
    }

    /** @param synced true if this run acknowledges only synced records (B16) */
    public synchronized void allLogsOpened(boolean synced) throws IOException {
        // A log may start at its present first segment only because older ones were deleted, and that deletion may not
        // be durable.
        checkpointLogStarts(() -> {});
        if (tiered) {
            // Recovery has given a lost index the producers of each base again (H9).
            index.flush();
        }
        // A checkpoint may have been lost.
        nameInCheckpoints(
                List.copyOf(Maps.filterValues(open, log -> !log.unwritten()).keySet()));
        losses.allLogsOpened(foundNames(), synced, cleanBrokerEpoch);
        // Last, when the replayed logs are flushed and the doubts are stored (J1, J8).
        closeReplayed();
        format.dropJournal();
        new RenameNote(disk, root).delete();
    }

    /**
     * Gives open logs free names (R7.88). The checkpoints and the evidence hold both names until the folders' new ones
     * are durable. No call that takes one of the names may overlap this. Returns false if the directory is closed.
     *
     * @param moved runs while both names are still valid
     */
    synchronized boolean rename(Map<LogName, LogName> renames, Runnable moved) throws IOException {
        if (closed) {
            return false;
        }
        removed.finish();
        for (LogName to : renames.values()) {
            folders.makeWayFor(to);
        }
        RenameNote note = new RenameNote(disk, root);
        note.write(renames);
        checkpoints.copy(renames);
        newLogs.copy(renames);
        losses.storeSynced(renames.keySet().stream().collect(Collectors.toMap(renames::get, losses::synced)));
        for (Map.Entry<LogName, LogName> rename : renames.entrySet()) {
            movable.get(rename.getKey()).folder.moveTo(rename.getValue());
            movable.put(rename.getValue(), movable.remove(rename.getKey()));
            open.put(rename.getValue(), open.remove(rename.getKey()));
        }
        disk.syncDirectory(root);
        moved.run();
        checkpoints.forget(renames.keySet());
        newLogs.forget(renames.keySet());
        losses.storeSynced(Maps.asMap(renames.keySet(), old -> false));
        note.delete();
        return true;
    }

    /**
     * True if everything acknowledged of that log is synced, and the next run will know it (B16). May be called on any
     * thread, and does not block.
     */
    boolean synced(LogName log) {
        return losses.synced(log);
    }

    /**
     * Records whether everything acknowledged of that log is synced, durably on return (B16). Pass false before the
     * first unsynced record is acknowledged. Calls at the same time share a write: all change the set before they wait
     * for the lock.
     */
    void synced(LogName log, boolean everything) throws IOException {
        losses.noteSynced(log, everything);
        synchronized (this) {
            losses.storeSynced(log, everything);
        }
    }

    /**
     * Called before this process asks to register (B1). The controllers may accept that although the process ends
     * before {@link #judged}. The directory then names an earlier epoch, and only this id shows that it is no older
     * copy.
     */
    public synchronized void registering(String incarnationId) throws IOException {
        losses.registering(incarnationId);
    }

    /**
     * Called when the controllers have judged the logs and know this run under {@code brokerEpoch}, before the broker
     * can be unfenced (B1). The directory then names this epoch before it acknowledges any record, so an older copy of
     * it is recognised by its earlier epoch.
     */
    public synchronized void judged(long brokerEpoch, boolean synced) throws IOException {
        losses.judged(brokerEpoch, synced);
    }

    /**
     * Called after a {@code LostWritesException}: a write may be lost although the machine was not restarted. Until
     * {@link #allLogsOpened}, no start may rely on this boot.
     */
    public void distrustThisBoot() throws IOException {
        losses.distrustThisBoot();
    }

    /**
     * Stores these high watermarks and keeps those of other logs (R3.15). High watermarks of logs that are not open are
     * ignored: such a log may belong to a deleted topic of the same name, or may still be in creation.
     */
    public synchronized void checkpointHighWatermarks(Map<PartitionId, Long> current) throws IOException {
        removed.finish();
        syncUnnamedFolders();
        checkpoints.storeHighWatermarks(open, current);
    }

    public RecentHighWatermarks recentHighWatermarks() {
        return recent;
    }

    /** Stores the recovery points and first dirty offsets of all open logs. Called once a minute, and at the stop. */
    public synchronized void checkpointRecoveryPoints() throws IOException {
        syncUnnamedFolders();
        checkpoints.storeRecoveryPoints(open, index);
        newLogs.shorten();
    }

    /** A loss of power must not keep the name of a new log in a checkpoint without its folder (J2). */
    private void syncUnnamedFolders() throws IOException {
        if (!open.keySet().stream().allMatch(checkpoints::has)) {
            disk.syncDirectory(root);
        }
    }

    /**
     * Stores the log start offsets of all open logs, then runs {@code stored} (R3.27). No truncation can lower a stored
     * offset before {@code stored} has run.
     */
    public synchronized void checkpointLogStarts(Runnable stored) throws IOException {
        checkpoints.storeLogStarts(open);
        stored.run();
    }

    /** Like {@link #removeLogs}, for one log that is to be deleted. */
    public Path removeLog(FoundLog log) throws IOException {
        return removeLogs(Map.of(log, Removal.DELETE), old -> {}).get(log);
    }

    /**
     * Removes partitions whose logs were closed or abandoned, and returns the new paths of their folders. On return
     * their names are free. Pass the folder of a deleted log to {@link #deleteRemoved} later; otherwise the next start
     * deletes it. The other folders stay until an operator, or for an old copy the broker, deletes them.
     *
     * <p>All renames share one sync, without the lock. Files and entries of a log go only after that sync: a loss of
     * power before it can bring the log back, which must then be whole.
     *
     * @param oldCopies receives the folders that are kept for {@link Removal#OLD_COPY}
     */
    public Map<FoundLog, Path> removeLogs(Map<FoundLog, Removal> logs, Consumer<SpareFolder> oldCopies)
            throws IOException {
        Map<FoundLog, Path> renamed = new LinkedHashMap<>();
        List<SpareFolder> old = new ArrayList<>();
        for (Map.Entry<FoundLog, Removal> one : logs.entrySet()) {
            FoundLog log = one.getKey();
            if (one.getValue() == Removal.DELETE) {
                renamed.put(log, folders.remove(log));
            } else if (one.getValue() == Removal.OLD_COPY) {
                SpareFolder copy = folders.keepAsOld(log, committed(log));
                old.add(copy);
                renamed.put(log, copy.path());
            } else {
                renamed.put(log, folders.setAside(log, one.getValue() == Removal.DAMAGED));
            }
        }
        disk.syncDirectory(root);
        synchronized (this) {
            renamed.forEach((log, folder) -> {
                open.remove(log.name());
                movable.remove(log.name());
                recent.forget(log.id());
                removed.add(log.name(), log.id(), folder);
            });
            if (logs.values().stream().anyMatch(removal -> removal != Removal.DELETE)) {
                // Only the folder of a deleted log tells a start that the log is not lost.
                removed.finish();
            }
        }
        old.forEach(oldCopies);
        return renamed;
    }

    public SetAsideRecords.Range keepRecords(LogName name, SegmentLog log, long offset) throws IOException {
        return new SetAsideRecords(movable.get(name).folder, root).keep(name, log, index, offset);
    }

    /** Deletes a removed log, and finishes the removals that have waited for it. */
    public void deleteRemoved(Path renamed) throws IOException {
        emptyRemoved(renamed);
        synchronized (this) {
            removed.finish();
        }
    }

    /**
     * Deletes the files of a removed log. Its folder and its entries go with the next {@link #deleteRemoved} or
     * {@link #checkpointHighWatermarks}.
     */
    void emptyRemoved(Path renamed) throws IOException {
        folders.emptyRemoved(renamed);
        synchronized (this) {
            removed.emptied(renamed);
        }
    }

    /**
     * Deletes the original of a log that has arrived in another directory (D9). The logs of a drain share the writes of
     * the files that list them. These follow with the next {@link #checkpointHighWatermarks}, or once a third of the
     * listed logs has left, so that a whole drain writes about twice their size.
     */
    void removeMoved(FoundLog original) throws IOException {
        emptyRemoved(removeLog(original));
        synchronized (this) {
            if (2 * removed.count() >= open.size()) {
                removed.finish();
            }
        }
    }

    /** Deletes the remains of a {@link NewLog#create} that failed, so that the name can be used again in this run. */
    public synchronized void discardUnfinished(LogName name) throws IOException {
        Check.that(!open.containsKey(name), "only what was never a log is discarded: %s", name);
        Path directory = LogFileNames.directory(root, name);
        if (disk.exists(directory)) {
            disk.delete(directory);
        }
    }

    synchronized void forget(LogName name, PartitionId id) throws IOException {
        forget(name);
        recent.forget(id);
        index.deleteLog(id);
    }

    private void forget(LogName name) throws IOException {
        open.remove(name);
        movable.remove(name);
        checkpoints.forget(Set.of(name));
        unlist(name);
        synced(name, false);
    }

    /** The last step of an orderly stop, after every log was closed and the high watermarks were stored (R7.4). */
    public synchronized void closeCleanly(long brokerEpoch) throws IOException {
        checkpointRecoveryPoints();
        checkpointLogStarts(() -> {});
        index.flush();
        if (journal != null) {
            journal.close();
            Check.that(!journal.isNeeded(), "an orderly stop has synced every log");
            format.dropJournal();
        }
        CleanShutdownFile.write(disk, root, brokerEpoch);
        close();
    }

    /** Closes the index and stores nothing about the logs. */
    @Override
    public void close() {
        closed = true;
        if (journal != null) {
            journal.close();
        }
        closeReplayed();
        index.close();
    }

    private void closeReplayed() {
        replayed.close();
        replayed = JournalContent.NONE;
    }
}
