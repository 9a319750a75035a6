package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.HiddenName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * One data directory as its partitions use it: its {@link LogStore}, its worker threads, and the recovered logs that
 * wait for their partitions (D1). It lasts from the recovery until the directory fails; a disk that returns gets a new
 * instance. Thread-safe.
 */
public final class LogDirectory {
    /**
     * @param blocking runs the blocking work that a partition pauses for
     * @param flushes runs the syncs that nothing waits for
     * @param syncs runs the syncs that acknowledgements wait for
     * @param readers runs disk reads during which the partition continues
     */
    public record Workers(Executor blocking, Executor flushes, Executor syncs, Executor readers) {}

    /** @param own false if the broker's last run did not have this log, as after a copy by hand */
    public record Recovered(DataDirectory.FoundLog found, OpenedLog opened, boolean own) {}

    private final String id;
    private final LogStore logs;
    private final Workers workers;
    private final ReadErrors readErrors = new ReadErrors();
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    /** The recovered logs that no partition has taken. */
    private final Map<PartitionId, Recovered> waiting = new ConcurrentSkipListMap<>();
    /** The moves that have begun their renames, and are not done with this directory. */
    final AtomicInteger switches = new AtomicInteger();

    private final Set<SpareFolder> deleting = ConcurrentHashMap.newKeySet();
    /** True while a thread deletes spare folders, or is about to. It stays so after a failure. */
    private final AtomicBoolean erasing = new AtomicBoolean();

    private volatile DiskReport found;

    /**
     * @param onFailure called once, on any thread, with the log in which the failure showed, or null; must not block
     */
    public LogDirectory(
            String id,
            DataDirectory files,
            DiskRoom room,
            Workers workers,
            BiConsumer<LogName, IOException> onFailure) {
        this.id = id;
        this.workers = workers;
        this.logs = new LogStore(files, files.root, room, (log, problem) -> {
            if (failure.compareAndSet(null, problem)) {
                onFailure.accept(log, problem);
            }
        });
    }

    /** For the only directory of a broker, whose failures the store reports. */
    public LogDirectory(LogStore logs, Workers workers) {
        this.id = "";
        this.logs = logs;
        this.workers = workers;
    }

    /**
     * Blocking: takes all logs after their recovery, before anything is written to them (B1, rule 5).
     *
     * @param synced true if this run acknowledges only synced records (B16)
     */
    public void recovered(int brokerId, List<Recovered> all, boolean synced) throws IOException {
        DataDirectory files = files();
        files.allLogsOpened(synced);
        logs.spare.addAll(SpareFolder.list(files.disk, path()));
        all.forEach(log -> waiting.put(log.found().id(), log));
        found = new DiskReport(
                new DiskState(
                        id,
                        path().toString(),
                        DiskState.Status.ONLINE,
                        false,
                        room().totalBytes(),
                        room().freeBytes(),
                        files.evidence(synced)),
                files.cleanBrokerEpoch().orElse(-1),
                files.nothingLost(synced),
                files.state(),
                all.stream()
                        .map(log -> log.opened().report(brokerId, log.found().id()))
                        .toList());
    }

    /** Returns the report of the recovery. */
    public DiskReport found() {
        return found;
    }

    public String id() {
        return id;
    }

    public Path path() {
        return files().root;
    }

    public DataDirectory files() {
        return logs.directory;
    }

    public LogStore logs() {
        return logs;
    }

    /** Returns null if every log syncs its own segment. */
    public Journal journal() {
        return files().journal();
    }

    /** Returns the recent average time of a small frame of the journal; 0 while it is unknown. */
    public long syncMicros() {
        Journal journal = journal();
        return journal == null ? 0 : journal.frameMicros();
    }

    public DiskRoom room() {
        return logs.room();
    }

    public Workers workers() {
        return workers;
    }

    public ReadErrors readErrors() {
        return readErrors;
    }

    public void fail(Throwable problem) {
        logs.failed(null, problem instanceof IOException disk ? disk : new IOException(problem));
    }

    /** Receives the outcome of work that no partition waits for: what it has thrown, or null. */
    public void failIfAny(Throwable problem) {
        if (problem != null) {
            fail(problem);
        }
    }

    /** Null unless it has failed. */
    public IOException failure() {
        return failure.get();
    }

    public boolean failed() {
        return failure() != null;
    }

    public List<Recovered> waiting() {
        return List.copyOf(waiting.values());
    }

    /** Hands out a recovered log once; null afterwards, and if there is none. */
    public Recovered take(PartitionId log) {
        return waiting.remove(log);
    }

    /** Removes a recovered log in the background, unless a partition has taken it. */
    public void remove(PartitionId log, Removal removal) {
        Recovered taken = take(log);
        if (taken != null) {
            Claim claim = logs.found(taken.found().name(), log);
            logs.leaves(claim);
            logs.remove(claim, taken.opened().log(), removal, workers.blocking(), this::failIfAny);
        }
    }

    public List<SpareFolder> spare() {
        return List.copyOf(logs.spare);
    }

    /** Deletes the folder in the background. {@link #spare} has it until that is durable. */
    public void delete(SpareFolder folder) {
        deleting.add(folder);
        eraseDue();
    }

    /** The folders that are waiting share one thread and one sync. */
    private void eraseDue() {
        if (!deleting.isEmpty() && erasing.compareAndSet(false, true)) {
            beside(() -> {
                List<SpareFolder> due = deleting.stream()
                        .sorted(Comparator.comparing(SpareFolder::path))
                        .toList();
                erase(due);
                due.forEach(deleting::remove);
                erasing.set(false);
                eraseDue();
            });
        }
    }

    void erase(List<SpareFolder> folders) throws IOException {
        Disk disk = files().disk;
        Set<Path> renamed = new LinkedHashSet<>();
        for (SpareFolder folder : folders) {
            if (disk.exists(folder.path())) {
                // Renamed first, because a folder that is half deleted must never become a log.
                Path doomed = path().resolve(HiddenName.of(folder.id().topicId()) + "."
                        + folder.id().partition() + "." + folder.move() + "."
                        + folder.committed().end() + Disk.DELETED_SUFFIX);
                if (!renamed.add(doomed)) {
                    // Two folders of one log can have that name.
                    disk.syncDirectory(path());
                }
                disk.delete(doomed);
                disk.move(folder.path(), doomed);
            }
        }
        if (!renamed.isEmpty()) {
            disk.syncDirectory(path());
        }
        for (Path doomed : renamed) {
            disk.delete(doomed);
        }
        logs.spare.removeAll(Set.copyOf(folders));
    }

    /** True if nothing here could be mistaken for that log after a crash, so that a move may have this target (D9). */
    public boolean isFreeFor(PartitionId log) {
        return !logs.claims.has(log)
                && logs.spare.stream()
                        .noneMatch(one -> one.kind() == SpareFolder.Kind.FUTURE
                                && one.id().equals(log));
    }

    /** True while {@link #spare} may lack a folder of a move. */
    public boolean switching() {
        return switches.get() > 0;
    }

    /** Runs work in the background. An I/O error in it fails the directory. */
    public void beside(Gate.Action work) {
        workers.blocking().execute(() -> {
            try {
                work.run();
            } catch (IOException | UncheckedIOException e) {
                fail(e);
            }
        });
    }
}
