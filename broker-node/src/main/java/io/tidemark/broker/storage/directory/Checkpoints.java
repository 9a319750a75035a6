package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.broker.storage.log.EpochCheckpoint;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogRecovery;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The four checkpoint files of a data directory, with each log's high watermark, recovery point, log start offset and
 * first dirty offset. All methods may block. {@link DataDirectory} holds its lock while it calls them.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final String FROM_EPOCHS = "each log starts where its first leader epoch starts";

    private final OffsetCheckpoint highWatermarkFile;
    private final OffsetCheckpoint recoveryPointFile;
    private final OffsetCheckpoint logStartFile;
    private final OffsetCheckpoint firstDirtyFile;
    private final Map<LogName, Long> highWatermarks;
    /** As in the file. An offset that is too high would make recovery trust bytes that were never synced. */
    private final Map<LogName, Long> recoveryPoints;

    private final Map<LogName, Long> logStarts;
    private final Map<LogName, Long> firstDirty;

    Checkpoints(Disk disk, Path root) throws IOException {
        this.highWatermarkFile = new OffsetCheckpoint(disk, root.resolve(DataDirectory.HIGH_WATERMARKS));
        this.recoveryPointFile = new OffsetCheckpoint(disk, root.resolve(DataDirectory.RECOVERY_POINTS));
        this.logStartFile = new OffsetCheckpoint(disk, root.resolve(DataDirectory.LOG_STARTS));
        this.highWatermarks = highWatermarkFile.read();
        this.recoveryPoints = recoveryPointFile.read();
        this.logStarts = logStartFile.read();
        this.firstDirtyFile = new OffsetCheckpoint(disk, root.resolve(DataDirectory.FIRST_DIRTY));
        this.firstDirty = firstDirtyFile.read();
    }

    /** True if a checkpoint was damaged that would have shown a loss (R9.25). */
    boolean witnessDamaged() {
        return recoveryPointsDamaged() || highWatermarkFile.damage() != null;
    }

    boolean recoveryPointsDamaged() {
        return recoveryPointFile.damage() != null;
    }

    /** Returns the logs that have a recovery point or a high watermark. */
    Set<LogName> names() {
        Set<LogName> names = new TreeSet<>(recoveryPoints.keySet());
        names.addAll(highWatermarks.keySet());
        return names;
    }

    /** True if {@link #names} has this log. */
    boolean has(LogName log) {
        return recoveryPoints.containsKey(log) || highWatermarks.containsKey(log);
    }

    /** Stores the high watermark 0 for each of these logs that has none. */
    void add(Set<LogName> logs) throws IOException {
        Map<LogName, Long> more = new TreeMap<>(highWatermarks);
        logs.forEach(log -> more.putIfAbsent(log, 0L));
        highWatermarkFile.write(more);
        highWatermarks.putAll(more);
    }

    /** Returns the logs whose recovery point or high watermark shows that they have had records. */
    Set<LogName> written() {
        Set<LogName> names = names();
        names.removeIf(
                name -> recoveryPoints.getOrDefault(name, 0L) == 0 && highWatermarks.getOrDefault(name, 0L) == 0);
        return names;
    }

    /**
     * Replaces the content of damaged checkpoints by offsets that may be too low but not too high (R9.25).
     * {@link #keepOnly(Set)} writes the files.
     */
    void rebuild(Disk disk, List<DataDirectory.FoundLog> found) throws IOException {
        if (highWatermarkFile.damage() != null) {
            warn(
                    highWatermarkFile,
                    "the high watermark of each log begins at its log start offset, and rises with the followers'"
                            + " fetches");
        }
        if (recoveryPointFile.damage() != null) {
            warn(recoveryPointFile, "if the machine was restarted, every log is verified from its start");
        }
        if (logStartFile.damage() != null) {
            warn(logStartFile, FROM_EPOCHS);
            takeStartsFromEpochs(disk, found);
        } else if (logStartFile.missing() && takeStartsFromEpochs(disk, found)) {
            LOG.warn("{} is missing: {}", logStartFile.path(), FROM_EPOCHS);
        }
    }

    /** Returns true if a log starts above offset 0. */
    private boolean takeStartsFromEpochs(Disk disk, List<DataDirectory.FoundLog> found) throws IOException {
        boolean any = false;
        for (DataDirectory.FoundLog log : found) {
            long start = new EpochCheckpoint(disk, log.directory())
                    .read()
                    .filter(epochs -> !epochs.isEmpty())
                    .map(epochs -> epochs.entries().get(0).offset())
                    .orElse(0L);
            if (start > 0) {
                logStarts.merge(log.name(), start, Math::max);
                any = true;
            }
        }
        return any;
    }

    private static void warn(OffsetCheckpoint file, String instead) {
        LOG.warn("{} is damaged ({}): {}", file.path(), file.damage(), instead);
    }

    /** Deletes the entries of all other logs. */
    void keepOnly(Set<LogName> names) throws IOException {
        keepOnly(names, highWatermarks, highWatermarkFile);
        keepOnly(names, recoveryPoints, recoveryPointFile);
        keepOnly(names, logStarts, logStartFile);
        keepOnly(names, firstDirty, firstDirtyFile);
        if (logStartFile.missing()) {
            // Also without entries, so that later starts take offsets from the epochs only after a loss of this file.
            logStartFile.write(logStarts);
        }
    }

    /** Writes the file, too: a later log of the same name must not inherit an old entry. */
    private static void keepOnly(Set<LogName> names, Map<LogName, Long> offsets, OffsetCheckpoint file)
            throws IOException {
        if (offsets.keySet().retainAll(names) || file.damage() != null) {
            file.write(offsets);
        }
    }

    LogRecovery.Known known(
            LogName log, boolean cleanStop, boolean sameBoot, boolean own, boolean newCache, JournalContent journal) {
        return new LogRecovery.Known(
                cleanStop,
                sameBoot,
                highWatermarks.getOrDefault(log, 0L),
                logStarts.getOrDefault(log, 0L),
                recoveryPoints.getOrDefault(log, 0L),
                own,
                newCache,
                journal);
    }

    long highWatermark(LogName log) {
        return highWatermarks.getOrDefault(log, 0L);
    }

    long firstDirty(LogName log) {
        return firstDirty.getOrDefault(log, 0L);
    }

    /** Stores the given high watermarks of open logs, and keeps all others. */
    void storeHighWatermarks(Map<LogName, SegmentLog> open, Map<PartitionId, Long> current) throws IOException {
        open.forEach((name, log) -> {
            Long mark = current.get(log.id());
            if (mark != null) {
                highWatermarks.put(name, mark);
            }
        });
        highWatermarkFile.write(highWatermarks);
    }

    /** Stores the recovery points and the first dirty offsets. */
    void storeRecoveryPoints(Map<LogName, SegmentLog> open, OffsetIndex index) throws IOException {
        open.forEach((name, log) -> recoveryPoints.put(name, log.recoveryPoint()));
        // With the producer snapshots of all rolls so far, recovery needs no sealed segment below these points.
        index.flush();
        recoveryPointFile.write(recoveryPoints);
        storeIfChanged(open, firstDirty, firstDirtyFile, log -> log.cleaned().firstDirty());
    }

    void storeLogStarts(Map<LogName, SegmentLog> open) throws IOException {
        storeIfChanged(open, logStarts, logStartFile, SegmentLog::logStartOffset);
    }

    private static void storeIfChanged(
            Map<LogName, SegmentLog> open,
            Map<LogName, Long> stored,
            OffsetCheckpoint file,
            ToLongFunction<SegmentLog> offsetOf)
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

    /** Lowers the stored offsets of a log before it is cut at {@code end}. */
    void beforeCut(LogName name, long recoveryPoint, long end) throws IOException {
        lower(recoveryPoints, recoveryPointFile, name, recoveryPoint);
        lower(highWatermarks, highWatermarkFile, name, end);
        lower(logStarts, logStartFile, name, end);
        lower(firstDirty, firstDirtyFile, name, end);
    }

    private static void lower(Map<LogName, Long> offsets, OffsetCheckpoint file, LogName name, long most)
            throws IOException {
        if (offsets.getOrDefault(name, 0L) > most) {
            set(offsets, file, name, most);
        }
    }

    /** Stores the offsets of a log that is about to arrive. */
    void expect(LogName name, long logStart, long highWatermark, long recoveryPoint, long dirtyFrom)
            throws IOException {
        set(logStarts, logStartFile, name, logStart);
        set(highWatermarks, highWatermarkFile, name, highWatermark);
        set(recoveryPoints, recoveryPointFile, name, recoveryPoint);
        set(firstDirty, firstDirtyFile, name, dirtyFrom);
    }

    private static void set(Map<LogName, Long> offsets, OffsetCheckpoint file, LogName name, long offset)
            throws IOException {
        if (offsets.getOrDefault(name, 0L) != offset) {
            offsets.put(name, offset);
            file.write(offsets);
        }
    }

    /** Gives each new name the offsets of its old one. */
    void copy(Map<LogName, LogName> renames) throws IOException {
        change(offsets -> renames.forEach((from, to) -> offsets.compute(to, (name, stale) -> offsets.get(from))));
    }

    void forget(Set<LogName> names) throws IOException {
        for (Map.Entry<OffsetCheckpoint, Map<LogName, Long>> file : files()) {
            if (file.getValue().keySet().removeAll(names)) {
                file.getKey().write(file.getValue());
            }
        }
    }

    private void change(Consumer<Map<LogName, Long>> change) throws IOException {
        for (Map.Entry<OffsetCheckpoint, Map<LogName, Long>> file : files()) {
            Map<LogName, Long> before = new TreeMap<>(file.getValue());
            change.accept(file.getValue());
            if (!before.equals(file.getValue())) {
                file.getKey().write(file.getValue());
            }
        }
    }

    private List<Map.Entry<OffsetCheckpoint, Map<LogName, Long>>> files() {
        return List.of(
                Map.entry(highWatermarkFile, highWatermarks),
                Map.entry(recoveryPointFile, recoveryPoints),
                Map.entry(logStartFile, logStarts),
                Map.entry(firstDirtyFile, firstDirty));
    }
}
