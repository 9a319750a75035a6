package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.log.EpochCheckpoint;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogRecovery;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One data directory: its partition directories, Kafka's checkpoint files, and the evidence of how the last run ended.
 * All methods may block; they may be called on any thread but an event loop.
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
    private static final String DELETED_SUFFIX = "-delete";
    private static final String UNKNOWN_SUFFIX = "-unknown";
    private static final String UNIDENTIFIED_SUFFIX = ".unidentified";
    private static final String DAMAGED_SUFFIX = "-damaged";

    /** A partition directory and the id of its partition, which includes the topic id. */
    public record FoundLog(LogName name, PartitionId id, Path directory) {}

    private final Disk disk;
    private final Path root;
    private final OffsetIndex index;
    private final Boot boot;
    private final OptionalLong cleanBrokerEpoch;
    private final boolean sameBoot;
    private final RunEvidence lastRun;

    /** R9.25: true if a checkpoint was damaged that would have shown a loss. Then no log counts as intact. */
    private final boolean witnessDamaged;

    private final String runId;
    /** Logs that miss records which they had, as found by this run or an earlier one. Cleared by {@link #judged}. */
    private final Set<LogName> doubted;
    /** B16: the logs of which everything acknowledged is synced. {@link #present} has those that are stored. */
    private final Set<LogName> syncedLogs = ConcurrentHashMap.newKeySet();
    /** The evidence that is stored for the next run; null until {@link #allLogsOpened}. */
    private volatile RunEvidence present;
    /** True once a write may be lost, see {@link #distrustThisBoot}. */
    private volatile boolean distrusted;

    private final OffsetCheckpoint highWatermarkFile;
    private final OffsetCheckpoint recoveryPointFile;
    private final OffsetCheckpoint logStartFile;
    private final OffsetCheckpoint firstDirtyFile;
    private final Map<LogName, Long> highWatermarks;
    /** As in the file. An offset that is too high would make recovery trust bytes that were never synced. */
    private final Map<LogName, Long> recoveryPoints;

    private final Map<LogName, Long> logStarts;
    private final Map<LogName, Long> firstDirty;
    private final RecentHighWatermarks recent;
    private final Map<LogName, SegmentLog> open = new HashMap<>();
    private final List<FoundLog> found = new ArrayList<>();
    private final List<Path> unidentified = new ArrayList<>();
    private boolean loading;

    private DataDirectory(Disk disk, Path root, OffsetIndex index, Boot boot, String runId) throws IOException {
        this.disk = disk;
        this.root = root;
        this.index = index;
        this.boot = boot;
        this.cleanBrokerEpoch = CleanShutdownFile.read(disk, root);
        this.lastRun = RunEvidence.read(disk, root);
        this.doubted = new TreeSet<>(lastRun.doubted());
        this.runId = runId;
        this.sameBoot = boot.continues(lastRun.boot());
        this.highWatermarkFile = new OffsetCheckpoint(disk, root.resolve(HIGH_WATERMARKS));
        this.recoveryPointFile = new OffsetCheckpoint(disk, root.resolve(RECOVERY_POINTS));
        this.logStartFile = new OffsetCheckpoint(disk, root.resolve(LOG_STARTS));
        this.highWatermarks = highWatermarkFile.read();
        this.recoveryPoints = recoveryPointFile.read();
        this.logStarts = logStartFile.read();
        this.firstDirtyFile = new OffsetCheckpoint(disk, root.resolve(FIRST_DIRTY));
        this.firstDirty = firstDirtyFile.read();
        this.recent = new RecentHighWatermarks(disk, root);
        this.witnessDamaged = recoveryPointFile.damage() != null || highWatermarkFile.damage() != null;
    }

    /**
     * Reads the directory {@code root}, which must exist, and deletes what is left of removed partitions. Damaged
     * checkpoints are rebuilt, with a warning (R9.25).
     *
     * @param runId differs from that of any other run
     */
    public static DataDirectory open(Disk disk, Path root, OffsetIndex index, Boot boot, String runId)
            throws IOException {
        DataDirectory directory = new DataDirectory(disk, root, index, boot, runId);
        directory.listLogs();
        directory.rebuildCheckpoints();
        return directory;
    }

    /** The same for a file system whose instance is unknown; see {@link Boot#mount}. */
    public static DataDirectory open(Disk disk, Path root, OffsetIndex index, String mount, String runId)
            throws IOException {
        return open(disk, root, index, new Boot(mount, ""), runId);
    }

    /**
     * R9.25: replaces the content of damaged checkpoints by offsets that may be too low but not too high.
     * {@link #startLoading} writes the files.
     */
    private void rebuildCheckpoints() throws IOException {
        if (highWatermarkFile.damage() != null) {
            warn(
                    highWatermarkFile,
                    "the high watermark of each log begins at its log start offset, and rises with the followers'"
                            + " fetches");
        }
        if (recoveryPointFile.damage() != null) {
            warn(recoveryPointFile, "if the machine was restarted, every log is verified from its start");
        }
        if (cleanBrokerEpoch.isEmpty() && disk.exists(root.resolve(CleanShutdownFile.NAME))) {
            LOG.warn("{} is damaged: recovering the logs as after a crash", root.resolve(CleanShutdownFile.NAME));
        }
        if (logStartFile.damage() != null) {
            warn(logStartFile, "each log starts where its first leader epoch starts");
            for (FoundLog log : found) {
                new EpochCheckpoint(disk, log.directory())
                        .read()
                        .filter(epochs -> !epochs.isEmpty())
                        .ifPresent(epochs -> logStarts.put(
                                log.name(), epochs.entries().get(0).offset()));
            }
        }
    }

    private static void warn(OffsetCheckpoint file, String instead) {
        LOG.warn("{} is damaged ({}): {}", file.path(), file.damage(), instead);
    }

    private void listLogs() throws IOException {
        Set<LogName> missing = new TreeSet<>(recoveryPoints.keySet());
        missing.addAll(highWatermarks.keySet());
        missing.addAll(lastRun.syncedLogs());
        Set<String> removed = new HashSet<>();
        for (String name : disk.list(root).stream().sorted().toList()) {
            Path path = root.resolve(name);
            if (name.endsWith(DELETED_SUFFIX)) {
                removed.add(withoutTopicId(name));
                disk.delete(path);
                continue;
            }
            if (LogName.parse(name).isPresent()) {
                Optional<LogName> logName = LogFileNames.logOf(disk, path);
                Optional<TopicId> topicId = PartitionMetadata.read(disk, path);
                if (logName.isPresent() && topicId.isPresent()) {
                    PartitionId id =
                            new PartitionId(topicId.get(), logName.get().partition());
                    found.add(new FoundLog(logName.get(), id, path));
                    missing.remove(logName.get());
                } else if (disk.list(path).stream().noneMatch(file -> Segment.baseOf(file) >= 0)) {
                    // A crash cut its creation short, so it never had a record.
                    disk.delete(path);
                } else {
                    unidentified.add(path);
                    logName.ifPresent(missing::add);
                }
            }
        }
        missing.removeIf(log -> removed.contains(withoutTopicId(removedName(log, TopicId.ZERO))));
        doubted.addAll(missing);
        found.stream()
                .map(FoundLog::name)
                .filter(lastRun.syncedLogs()::contains)
                .forEach(syncedLogs::add);
    }

    private static String removedName(LogName log, TopicId topicId) {
        return LogFileNames.of(log, "." + topicId + DELETED_SUFFIX);
    }

    /** The name of the log may have dots itself; the topic id has none. */
    private static String withoutTopicId(String removedName) {
        return removedName.substring(0, removedName.lastIndexOf('.') + 1);
    }

    /**
     * The broker epoch of the last run if that stopped in order, else empty; valid until {@link #startLoading} (R7.4).
     * Also empty if the recovery points are damaged: after an orderly stop they say where each log ended, and without
     * them no loss would be noticed (R9.25).
     */
    public OptionalLong cleanBrokerEpoch() {
        return recoveryPointFile.damage() == null ? cleanBrokerEpoch : OptionalLong.empty();
    }

    /** True if the last run was on this boot of the kernel and this mount, and no sync of it failed. */
    public boolean sameBoot() {
        return sameBoot;
    }

    /**
     * B1: names the run since which this directory knows of every loss, and where it was used since; "" if unknown. The
     * name of the run stays the same as long as no record acknowledged here can have been lost, except in the logs that
     * {@link #state} names. A run that finds records missing is recognised by that list, also by all later runs until a
     * controller has judged the logs: it may end before it can report the loss.
     *
     * @param synced true if this run acknowledges only synced records (B16)
     */
    public String evidence(boolean synced) {
        String since = RegisterBroker.SINCE + lineage(synced);
        return synced ? RegisterBroker.SYNCED + since : boot.mount().isEmpty() ? "" : boot.mount() + since;
    }

    private String lineage(boolean synced) {
        return nothingLost(synced) && !lastRun.lineage().isEmpty() ? lastRun.lineage() : runId;
    }

    /**
     * B1: true if no log but those that {@link #state} names can have lost records that the last run acknowledged. False
     * if a sync of that run failed, if a damaged checkpoint could hide a loss, or if it was on another boot and
     * acknowledged unsynced records of all logs.
     *
     * @param synced true if this run acknowledges only synced records (B16)
     */
    public boolean nothingLost(boolean synced) {
        return !witnessDamaged && (allKept(synced) || !lastRun.syncedLogs().isEmpty());
    }

    /** A run that acknowledges only synced records relies on the same of the last run, not on the boot. */
    private boolean allKept(boolean synced) {
        return lastRun.synced() || (sameBoot && !synced);
    }

    /** B1: the broker epoch of the last run and the logs that miss records. Complete once all logs are open. */
    public synchronized DirectoryState state() {
        return new DirectoryState(
                cleanBrokerEpoch.orElse(lastRun.brokerEpoch()),
                doubted.stream()
                        .map(log -> new LogRef(log.topic(), log.partition()))
                        .toList());
    }

    /** The partition directories found at {@link #open}. */
    public List<FoundLog> logs() {
        return List.copyOf(found);
    }

    /**
     * Partition directories that have data but do not say which topic they belong to. They are kept, and renamed if
     * their name is needed.
     */
    public List<Path> unidentified() {
        return List.copyOf(unidentified);
    }

    /** R7.4: deletes the marker of the orderly stop. Call this before the first log is opened. */
    public synchronized void startLoading() throws IOException {
        // First, because the steps below delete the checkpoint entries that show which logs are missing.
        keepDoubts();
        CleanShutdownFile.delete(disk, root);
        keepOnlyFound();
        loading = true;
    }

    private void keepDoubts() throws IOException {
        if (witnessDamaged || !doubted.equals(lastRun.doubted())) {
            writeDoubts();
        }
    }

    /**
     * Deletes checkpoint and index entries of logs that are gone: a run that ended while it removed a log leaves them
     * behind.
     */
    private void keepOnlyFound() throws IOException {
        Set<LogName> names = new HashSet<>();
        Set<PartitionId> ids = new HashSet<>();
        for (FoundLog log : found) {
            names.add(log.name());
            ids.add(log.id());
        }
        keepOnly(names, highWatermarks, highWatermarkFile);
        keepOnly(names, recoveryPoints, recoveryPointFile);
        keepOnly(names, logStarts, logStartFile);
        keepOnly(names, firstDirty, firstDirtyFile);
        index.keepOnly(ids);
        recent.read(ids);
    }

    /** Writes the file, too: a later log of the same name must not inherit an old entry. */
    private static void keepOnly(Set<LogName> names, Map<LogName, Long> offsets, OffsetCheckpoint file)
            throws IOException {
        if (offsets.keySet().retainAll(names) || file.damage() != null) {
            file.write(offsets);
        }
    }

    /**
     * Recovers a log that was found at the start. Not synchronized, so that several logs can be opened at the same
     * time.
     */
    public OpenedLog openLog(FoundLog log, LogSettings settings) throws IOException {
        LogRecovery.Known known;
        synchronized (this) {
            Check.that(loading, "startLoading comes before the first log");
            known = new LogRecovery.Known(
                    cleanBrokerEpoch.isPresent(),
                    sameBoot,
                    highWatermarks.getOrDefault(log.name(), 0L),
                    logStarts.getOrDefault(log.name(), 0L),
                    recoveryPoints.getOrDefault(log.name(), 0L));
        }
        // If only synced records were acknowledged, a torn end is no loss, whatever the topic asks for now.
        boolean synced = settings.disk().synced() || lastRun.synced(log.name());
        return recover(log, settings.withSynced(synced), known);
    }

    /**
     * Creates the directory of a new partition and its empty log. Not synchronized, so that the partitions of a topic
     * can be created at the same time. Both become durable with the first flush of the log; before that they have
     * nothing to lose.
     */
    public OpenedLog createLog(LogName name, PartitionId id, LogSettings settings) throws IOException {
        Path directory = LogFileNames.directory(root, name);
        synchronized (this) {
            Check.that(loading, "startLoading comes before the first log");
            // A new log must not inherit what is stored for an earlier topic of the same name.
            forget(name);
            if (unidentified.remove(directory)) {
                setAside(directory, name, UNIDENTIFIED_SUFFIX);
            }
        }
        Check.that(!disk.exists(directory), "a partition directory is created once: %s", directory);
        index.deleteLog(id);
        disk.addDirectory(directory);
        PartitionMetadata.write(disk, directory, id.topicId());
        LogFileNames.keepTopic(disk, directory, name);
        return recover(new FoundLog(name, id, directory), settings, LogRecovery.Known.NEW);
    }

    /**
     * Renames the directory of a log and keeps its records. Returns the new path, which ends in a number if
     * the name with that suffix is taken.
     */
    private Path setAside(Path directory, LogName name, String suffix) throws IOException {
        Path aside = root.resolve(LogFileNames.of(name, suffix));
        for (int i = 2; disk.exists(aside); i++) {
            aside = root.resolve(LogFileNames.of(name, suffix + i));
        }
        disk.rename(directory, aside);
        LOG.warn("renamed {} to {}; delete it when you no longer need its data", directory, aside.getFileName());
        return aside;
    }

    private OpenedLog recover(FoundLog log, LogSettings settings, LogRecovery.Known known) throws IOException {
        OpenedLog opened = LogRecovery.open(
                disk, index, log.id(), log.directory(), settings, known, new SegmentLog.CheckpointGuard() {
                    @Override
                    public void beforeCut(long recoveryPoint, long end) throws IOException {
                        DataDirectory.this.beforeCut(log.name(), recoveryPoint, end);
                    }

                    @Override
                    public void beforeLoss() throws IOException {
                        doubt(log.name());
                    }
                });
        synchronized (this) {
            opened.log().cleaned().firstDirty(firstDirty.getOrDefault(log.name(), 0L));
            open.put(log.name(), opened.log());
        }
        return opened;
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
        if (nothingLost(synced) && !allKept(synced) && cleanBrokerEpoch.isEmpty()) {
            found.stream()
                    .map(FoundLog::name)
                    .filter(log -> !lastRun.synced(log))
                    .forEach(doubted::add);
        }
        writeEvidence(synced, cleanBrokerEpoch.orElse(lastRun.brokerEpoch()));
    }

    private void writeEvidence(boolean synced, long brokerEpoch) throws IOException {
        Set<LogName> some = synced ? Set.of() : syncedLogs;
        write(new RunEvidence(boot, lineage(synced), synced, brokerEpoch, doubted, some));
    }

    private void write(RunEvidence evidence) throws IOException {
        evidence.write(disk, root);
        present = evidence;
        if (distrusted) {
            // It was deleted while this was written.
            distrustThisBoot();
        }
    }

    /**
     * B16: true if everything acknowledged of that log is synced, and the next run will know it. May be called on any
     * thread, and does not block.
     */
    boolean synced(LogName log) {
        RunEvidence stored = present;
        return stored != null && stored.synced(log);
    }

    /**
     * B16: records whether everything acknowledged of that log is synced, durably on return. Pass false before the first
     * unsynced record is acknowledged. Calls at the same time share a write: all change the set before they wait for the
     * lock.
     */
    void synced(LogName log, boolean everything) throws IOException {
        if (everything) {
            syncedLogs.add(log);
        } else {
            syncedLogs.remove(log);
        }
        synchronized (this) {
            if (present != null && !present.synced() && present.syncedLogs().contains(log) != everything) {
                write(present.withSyncedLogs(syncedLogs));
            }
        }
    }

    /**
     * B1: called when the controllers have judged the logs and know this run under {@code brokerEpoch}, before the
     * broker can be unfenced. The directory then names this epoch before it acknowledges any record, so an older copy
     * of it is recognised by its earlier epoch.
     */
    public synchronized void judged(long brokerEpoch, boolean synced) throws IOException {
        doubted.clear();
        writeEvidence(synced, brokerEpoch);
    }

    /**
     * Called when recovery is about to cut off records or has found that some are missing: no later start may count
     * this log as intact.
     */
    private synchronized void doubt(LogName log) throws IOException {
        if (doubted.add(log)) {
            writeDoubts();
        }
    }

    /**
     * Stores at once which logs miss records, in case this run ends early. The next run would find valid checkpoints
     * and no sign of the loss, even if they were damaged at this start.
     */
    private void writeDoubts() throws IOException {
        (witnessDamaged ? RunEvidence.unknown(lastRun.brokerEpoch()) : lastRun)
                .doubting(doubted)
                .write(disk, root);
    }

    /**
     * Called after a {@code LostWritesException}: a write may be lost although the machine was not restarted. Until
     * {@link #allLogsOpened}, no start may rely on this boot. This only deletes a name, because that is the last
     * operation to fail on a disk that accepts no more data.
     */
    public void distrustThisBoot() throws IOException {
        distrusted = true;
        disk.delete(root.resolve(RunEvidence.FILE));
    }

    /**
     * R3.15: stores these high watermarks and keeps those of other logs. High watermarks of logs that are not open are
     * ignored: such a log may belong to a deleted topic of the same name, or may still be in creation.
     */
    public synchronized void checkpointHighWatermarks(Map<PartitionId, Long> current) throws IOException {
        open.forEach((name, log) -> {
            Long mark = current.get(log.id());
            if (mark != null) {
                highWatermarks.put(name, mark);
            }
        });
        highWatermarkFile.write(highWatermarks);
    }

    public RecentHighWatermarks recentHighWatermarks() {
        return recent;
    }

    /** Stores the recovery points and first dirty offsets of all open logs. Called once a minute, and at the stop. */
    public synchronized void checkpointRecoveryPoints() throws IOException {
        open.forEach((name, log) -> recoveryPoints.put(name, log.recoveryPoint()));
        // With the producer snapshots of all rolls so far, recovery needs no sealed segment below these points.
        index.flush();
        recoveryPointFile.write(recoveryPoints);
        storeIfChanged(firstDirty, firstDirtyFile, log -> log.cleaned().firstDirty());
    }

    /**
     * R3.27: stores the log start offsets of all open logs, then runs {@code stored}. No truncation can lower a stored
     * offset before {@code stored} has run.
     */
    public synchronized void checkpointLogStarts(Runnable stored) throws IOException {
        storeIfChanged(logStarts, logStartFile, SegmentLog::logStartOffset);
        stored.run();
    }

    private void storeIfChanged(Map<LogName, Long> stored, OffsetCheckpoint file, ToLongFunction<SegmentLog> offsetOf)
            throws IOException {
        Map<LogName, Long> current = new TreeMap<>(stored);
        open.forEach((name, log) -> current.put(name, offsetOf.applyAsLong(log)));
        current.values().removeIf(offset -> offset == 0);
        if (!current.equals(stored)) {
            file.write(current);
            stored.clear();
            stored.putAll(current);
        }
    }

    private synchronized void beforeCut(LogName name, long recoveryPoint, long end) throws IOException {
        lower(recoveryPoints, recoveryPointFile, name, recoveryPoint);
        lower(highWatermarks, highWatermarkFile, name, end);
        lower(logStarts, logStartFile, name, end);
        lower(firstDirty, firstDirtyFile, name, end);
    }

    private static void lower(Map<LogName, Long> offsets, OffsetCheckpoint file, LogName name, long most)
            throws IOException {
        if (offsets.getOrDefault(name, 0L) > most) {
            offsets.put(name, most);
            file.write(offsets);
        }
    }

    /**
     * Removes a partition whose log was closed or abandoned. On return its name is free. Pass the returned directory to
     * {@link #deleteRemoved} later; otherwise the next start deletes it.
     */
    public synchronized Path removeLog(FoundLog log) throws IOException {
        Path renamed = root.resolve(removedName(log.name(), log.id().topicId()));
        disk.delete(renamed);
        disk.rename(log.directory(), renamed);
        forget(log.name());
        recent.forget(log.id());
        index.deleteLog(log.id());
        return renamed;
    }

    /**
     * Removes a partition but keeps its directory as {@code TOPIC-PARTITION.TOPIC_ID-unknown} or {@code -damaged},
     * until an operator deletes it or gives it its old name.
     */
    public synchronized Path setLogAside(FoundLog log, boolean damaged) throws IOException {
        String suffix = damaged ? DAMAGED_SUFFIX : UNKNOWN_SUFFIX;
        Path renamed = setAside(log.directory(), log.name(), "." + log.id().topicId() + suffix);
        forget(log.name());
        recent.forget(log.id());
        index.deleteLog(log.id());
        return renamed;
    }

    public SetAsideRecords.Range keepRecords(LogName name, SegmentLog log, long offset) throws IOException {
        return new SetAsideRecords(disk, root).keep(name, log, index, offset);
    }

    public void deleteRemoved(Path renamed) throws IOException {
        Check.that(renamed.toString().endsWith(DELETED_SUFFIX), "only removed partitions are deleted: %s", renamed);
        disk.delete(renamed);
    }

    /** Deletes the remains of a {@link #createLog} that failed, so that the name can be used again in this run. */
    public synchronized void discardUnfinished(LogName name) throws IOException {
        Check.that(!open.containsKey(name), "only what was never a log is discarded: %s", name);
        Path directory = LogFileNames.directory(root, name);
        if (disk.exists(directory)) {
            disk.delete(directory);
        }
    }

    private void forget(LogName name) throws IOException {
        open.remove(name);
        if (highWatermarks.remove(name) != null) {
            highWatermarkFile.write(highWatermarks);
        }
        if (recoveryPoints.remove(name) != null) {
            recoveryPointFile.write(recoveryPoints);
        }
        if (logStarts.remove(name) != null) {
            logStartFile.write(logStarts);
        }
        lower(firstDirty, firstDirtyFile, name, 0);
        synced(name, false);
    }

    /** R7.4: the last step of an orderly stop, after every log was closed and the high watermarks were stored. */
    public synchronized void closeCleanly(long brokerEpoch) throws IOException {
        checkpointRecoveryPoints();
        checkpointLogStarts(() -> {});
        index.flush();
        CleanShutdownFile.write(disk, root, brokerEpoch);
        close();
    }

    /** Closes the index and stores nothing about the logs. */
    @Override
    public void close() {
        index.close();
    }
}
