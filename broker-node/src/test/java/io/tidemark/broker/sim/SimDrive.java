package io.tidemark.broker.sim;

import com.google.common.base.Throwables;
import io.tidemark.broker.disks.drive.DriveLifecycle;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.io.DiskGuard;
import io.tidemark.broker.storage.io.GuardedDisk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.RoutedIndex;
import io.tidemark.broker.storage.log.OpenedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/** One of several data directories of a simulated broker: the real {@link DriveLifecycle} on a simulated disk. */
final class SimDrive extends DriveLifecycle<SimOpening> {
    static final long CAPACITY = 1 << 20;
    /** Longer than a reopening waits for it. */
    private static final long SLOWEST_CLOSE_MICROS = 3_000_000;

    final Volume volume;

    private final Simulation sim;
    private final Process process;
    private final LogDirectory.Workers workers;
    /** The opening that failed last; null if none has. */
    private SimOpening lastFailed;

    private int uses;

    SimDrive(Simulation sim, Process process, Volume volume) {
        super(
                volume.root,
                new DiskRoom(volume.fill == null ? 0 : volume.fill.reserve),
                () -> new SimOpening(sim, volume),
                scheduling(sim, process));
        this.sim = sim;
        this.process = process;
        this.volume = volume;
        Executor blocking = hanging(process.pool(sim.profile().slowestSyncMicros()));
        this.workers = new LogDirectory.Workers(blocking, blocking, blocking, hanging(process.pool(2_000)));
    }

    /** The seeds with filling disks test room and moves, so their disks return without a wait for the close. */
    private static boolean closesAtOnce(Simulation sim) {
        return sim.fillsDisks();
    }

    private static Scheduling scheduling(Simulation sim, Process process) {
        return new Scheduling(
                task -> process.later(5_000, task),
                closesAtOnce(sim) ? Runnable::run : process.pool(SLOWEST_CLOSE_MICROS),
                (future, ms) -> sim.queue().after(ms * 1000, () -> process.run(() -> expire(sim, future), null)),
                mayHang -> {});
    }

    private static void expire(Simulation sim, CompletableFuture<Void> wait) {
        if (wait.completeExceptionally(new TimeoutException())) {
            sim.checks().care.seen.add("a disk closes too late");
        }
    }

    private Executor hanging(Executor threads) {
        return task -> threads.execute(() -> runOnceFree(task));
    }

    private void runOnceFree(Runnable task) {
        if (volume.hangs) {
            process.later(200_000, () -> runOnceFree(task));
        } else {
            task.run();
            DiskFaults.checkOnePlainLog(process);
        }
    }

    List<SpareFolder> spare() throws IOException {
        if (volume.broken()) {
            throw new IOException("unreadable");
        }
        return SpareFolder.list(volume.disk, path());
    }

    void recover(SimOpening use, BrokenMoves moves) throws IOException {
        DiskGuard guard = use.guard;
        OffsetIndex index = volume.index;
        DataDirectory files = DataDirectory.open(
                new GuardedDisk(volume.watched(), guard),
                path(),
                new RoutedIndex(guard, () -> index),
                volume.boot(),
                process.incarnation() + "-" + ++uses,
                moves);
        files.startLoading();
        List<LogDirectory.Recovered> logs = new ArrayList<>();
        for (DataDirectory.FoundLog log : files.logs()) {
            OpenedLog opened = files.openLog(log, sim.profile().log());
            sim.checks().recovered(process.machine(), log, opened);
            logs.add(new LogDirectory.Recovered(log, opened, true));
        }
        measure();
        LogDirectory opened = new LogDirectory(volume.id, files, room(), workers, (log, cause) -> {
            sim.trace().note("disk fails", process.id(), path().toString(), cause.toString());
            if (cause.getCause() instanceof RuntimeException bug && !(bug instanceof UncheckedIOException)) {
                sim.checks().breached(bug);
            } else if (!volume.broken()
                    && !process.machine().trouble().hasFailed()
                    && !process.machine().trouble().ended()) {
                sim.checks()
                        .breached(new Violation(
                                "D5",
                                "the sound disk " + path() + " of broker " + process.id() + " fails: "
                                        + Throwables.getStackTraceAsString(cause)));
            }
            failed(use, log, cause);
        });
        opened.recovered(process.id(), logs, synced());
        process.machine()
                .journal
                .recovered(
                        files,
                        path(),
                        logs.stream().map(LogDirectory.Recovered::opened).toList());
        SimJournal.start(sim, process.id(), opened.logs(), workers.syncs());
        if (moves.alone()) {
            files.judged(process.brokerEpoch(), synced());
        }
        use.directory = opened;
        serve(use);
    }

    boolean synced() {
        return sim.profile().log().disk().synced();
    }

    void measure() {
        if (volume.fill != null) {
            measureFill();
        } else {
            measureLarge();
        }
        if (sim.unsetTimes() != null) {
            sim.unsetTimes().measured(room());
        }
    }

    private void measureLarge() {
        room().update(
                        CAPACITY,
                        CAPACITY
                                - volume.ballast
                                - process.hosts().stream()
                                        .filter(host -> host.directory() == directory())
                                        .mapToLong(PartitionHost::sizeInBytes)
                                        .sum());
    }

    private void measureFill() {
        // The measurement of a disk that hangs would hang too.
        if (!volume.hangs || room().totalBytes() == 0) {
            room().update(volume.fill.capacity, volume.fill.measure());
        }
        if (room().low()) {
            sim.checks().care.seen.add("a disk lacks its reserve");
        }
        if (!room().waiting().isEmpty()) {
            sim.checks().care.seen.add("a copy waits for room");
        }
    }

    @Override
    protected void wentOffline(Throwable cause) {
        lastFailed = open();
        if (cause instanceof RuntimeException bug) {
            sim.checks().breached(bug);
        } else if (cause instanceof Error bug && !(bug instanceof ProcessEnd)) {
            sim.checks().breached(new IllegalStateException(bug));
        }
    }

    /** Stands for the thread that watches the disks, until the process ends. */
    void watch() {
        closeIfIdle();
        sim.queue().after(WATCH_MS * 1000, () -> process.run(this::watch, null));
    }

    @Override
    public CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken) {
        if (closesAtOnce(sim)) {
            closeIfIdle();
        }
        return super.reopen(format, moves, taken);
    }

    @Override
    protected void openAgain(SimOpening use, boolean format, BrokenMoves moves, Set<String> taken) throws IOException {
        if (!lastFailed.closed) {
            throw new Violation("D7", path() + " of broker " + process.id() + " is opened again before it is closed");
        }
        if (format && volume.id == null) {
            volume.format();
        }
        spare();
        if (volume.afterFailedSync()) {
            process.machine().diskLost();
        }
        recover(use, moves);
        sim.trace().note("disk reopened", process.id(), path().toString());
    }
}
