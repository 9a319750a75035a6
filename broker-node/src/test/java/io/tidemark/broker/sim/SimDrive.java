package io.tidemark.broker.sim;

import com.google.common.base.Throwables;
import io.tidemark.broker.disks.Drive;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** One of several data directories of a simulated broker, opened and guarded as {@code DataDrive} does it. */
final class SimDrive implements Drive {
    static final long CAPACITY = 1 << 20;

    final Volume volume;

    private final Simulation sim;
    private final Process process;
    private final Runnable onFailure;
    private final DiskRoom room;
    private final LogDirectory.Workers workers;
    private LogDirectory directory;
    private String problem = "";
    private int uses;

    SimDrive(Simulation sim, Process process, Volume volume, Runnable onFailure) {
        this.sim = sim;
        this.process = process;
        this.volume = volume;
        this.room = new DiskRoom(volume.fill == null ? 0 : volume.fill.reserve);
        this.onFailure = onFailure;
        Executor blocking = hanging(process.pool(sim.profile().slowestSyncMicros()));
        this.workers = new LogDirectory.Workers(blocking, blocking, blocking, hanging(process.pool(2_000)));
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

    @Override
    public Path path() {
        return volume.root;
    }

    @Override
    public LogDirectory directory() {
        return directory;
    }

    @Override
    public String problem() {
        return problem;
    }

    List<SpareFolder> spare() throws IOException {
        if (volume.broken()) {
            throw new IOException("unreadable");
        }
        return SpareFolder.list(volume.disk, path());
    }

    void open(BrokenMoves moves) throws IOException {
        DiskGuard guard = new DiskGuard(path());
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
        LogDirectory opened = new LogDirectory(volume.id, files, room, workers, (log, cause) -> {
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
            guard.shut();
            onFailure.run();
        });
        opened.recovered(process.id(), logs, synced());
        if (moves.alone()) {
            files.judged(process.brokerEpoch(), synced());
        }
        directory = opened;
    }

    boolean synced() {
        return sim.profile().log().disk().synced();
    }

    void measure() {
        if (volume.fill != null) {
            measureFill();
            return;
        }
        room.update(
                CAPACITY,
                CAPACITY
                        - volume.ballast
                        - process.hosts().stream()
                                .filter(host -> host.directory() == directory)
                                .mapToLong(PartitionHost::sizeInBytes)
                                .sum());
    }

    private void measureFill() {
        // The measurement of a disk that hangs would hang too.
        if (!volume.hangs || room.totalBytes() == 0) {
            room.update(volume.fill.capacity, volume.fill.measure());
        }
        if (room.low()) {
            sim.checks().care.seen.add("a disk lacks its reserve");
        }
        if (!room.waiting().isEmpty()) {
            sim.checks().care.seen.add("a copy waits for room");
        }
    }

    @Override
    public CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        process.later(5_000, () -> {
            try {
                if (format && volume.id == null) {
                    volume.format();
                }
                spare();
                if (volume.afterFailedSync()) {
                    process.machine().diskLost();
                }
                open(moves);
                sim.trace().note("disk reopened", process.id(), path().toString());
                done.complete(null);
            } catch (IOException e) {
                problem = e.toString();
                done.completeExceptionally(e);
            }
        });
        return done;
    }
}
