package io.tidemark.broker.disks.drive;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.directory.SyncNotes;
import io.tidemark.broker.storage.disk.BootEvidence;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.DiskGuard;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.config.ProcessorCount;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.SecuredMark;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One opening of a data directory on a real disk: recovers its logs, and holds its lock, index and files until it is
 * closed. {@link DataDrive} creates a new one for each attempt, so that late work from before a failure cannot touch
 * the recovered logs (D7). This class alone serves a broker's only directory; {@link GuardedDirectory} extends it for
 * one of several.
 */
public class OpenDirectory implements Opening {
    private static final Logger LOG = LoggerFactory.getLogger(OpenDirectory.class);

    private static final String INDEX = "index";
    /** The most logs that one line names. */
    private static final int NAMED = 10;

    /**
     * Receives the progress of a recovery, on any thread.
     *
     * @param found receives the number of logs, once for each directory
     */
    public record Progress(IntConsumer found, Runnable oneRecovered) {
        static final Progress NONE = new Progress(logs -> {}, () -> {});
    }

    /** Every call to the disk must pass it: the {@link #guard}, or an open gate for the only directory of a broker. */
    public final Gate gate;

    final DiskGuard guard;
    final DrivePorts ports;
    final Path root;
    /** Holds the lock; null until {@link #attach} has taken it. */
    NodeDirectory node;
    /** Null until {@link #attach} has succeeded. */
    Disk disk;
    /** True if {@link #attach} has found a {@link SecuredMark}. */
    volatile boolean hasNotedProtections;

    private volatile OpenFiles openFiles = OpenFiles.UNLIMITED;
    private Boot boot;
    private SyncNotes notes;
    private OffsetIndex index;
    private AssignedLogs assigned;
    private volatile LogDirectory directory;

    OpenDirectory(DrivePorts ports, Path root) {
        this(ports, root, new DiskGuard(root), Gate.OPEN);
    }

    OpenDirectory(DrivePorts ports, Path root, DiskGuard guard, Gate gate) {
        this.ports = ports;
        this.root = root;
        this.guard = guard;
        this.gate = gate;
    }

    /** Returns the disk as the logs use it. */
    Disk guarded(Disk plain) {
        return plain;
    }

    /** Returns the index as the logs use it. */
    OffsetIndex guarded(OffsetIndex plain) {
        return plain;
    }

    /** Blocking: measures the free space before the recovery, if replicas are placed by it. */
    void measure(DiskRoom room) throws IOException {}

    /** Blocking: throws if the directory is one of several, and its disk is not mounted. */
    void requireMounted() throws IOException {}

    /** Returns the beginning of a log line about this directory. */
    String logPrefix() {
        return "";
    }

    /** Blocking: takes the lock, and returns the spare folders that moves between several directories have left. */
    List<SpareFolder> attach(Gate.Query<NodeDirectory> lock) throws IOException {
        gate.run(() -> {
            node = lock.get();
            node.restrict(ports.security());
            hasNotedProtections = SecuredMark.require(root, ports.protections());
            boot = BootEvidence.of(root);
            // The tiny writes of the notes must not count as the speed of the disk.
            notes = new SyncNotes(new RealDisk(), root, boot);
            Disk real = ports.timedDisk().get();
            openFiles = real.openFiles();
            disk = guarded(notes.watch(real, guarded(real)));
        });
        return List.of();
    }

    String id() {
        return node.directoryId();
    }

    /** Blocking: recovers all logs, several at a time. */
    void recover(BrokenMoves moves, Progress progress, Function<DataDirectory, LogDirectory> wrap) throws IOException {
        long start = System.nanoTime();
        gate.run(() -> index = RocksDbIndex.open(new RealDisk(openFiles), root.resolve(INDEX)));
        DataDirectory files = DataDirectory.open(
                disk, root, guarded(index), boot, UUID.randomUUID().toString(), moves);
        for (Path unknown : files.unidentified()) {
            LOG.warn(
                    "{} does not name its topic (partition.metadata is missing or damaged); if this broker still has"
                            + " a replica of the partition, it sets the folder aside and copies the replica from the"
                            + " leader",
                    unknown);
        }
        files.startLoading();
        assigned = gate.get(() -> new AssignedLogs(root, files.checkpointed()));
        LogDirectory opened = wrap.apply(files);
        opened.recovered(
                ports.brokerId(),
                recoverAll(files, progress),
                ports.logs().disk().synced());
        directory = opened;
        List<QuorumCommand.LogRef> doubted = files.state().doubted();
        LOG.info(
                "{}recovered {} logs in {} ms after {}{}",
                logPrefix(),
                files.logs().size(),
                (System.nanoTime() - start) / 1_000_000,
                files.cleanBrokerEpoch().isPresent()
                        ? "a clean shutdown"
                        : files.sameBoot()
                                ? "a crash of the process"
                                : "a restart of the machine, a new mount, a failed sync or a first start",
                doubted.isEmpty()
                        ? ""
                        : "; records may be missing in " + some(doubted)
                                + ", so the controllers compare these logs with those of the other replicas");
    }

    /** Names only the first logs, because after a loss of power the list can hold nearly all. */
    private static String some(List<QuorumCommand.LogRef> logs) {
        int more = logs.size() - NAMED;
        return more <= 0 ? logs.toString() : logs.subList(0, NAMED) + " and " + more + " more";
    }

    private List<LogDirectory.Recovered> recoverAll(DataDirectory files, Progress progress) throws IOException {
        ExecutorService pool =
                Executors.newFixedThreadPool(Math.max(2, ProcessorCount.usable()), Threads.numberedDaemons("recovery"));
        try {
            List<Future<LogDirectory.Recovered>> futures = new ArrayList<>();
            for (DataDirectory.FoundLog found : files.logs()) {
                futures.add(pool.submit(() -> {
                    boolean own = assigned.had(found.id());
                    LogDirectory.Recovered log =
                            new LogDirectory.Recovered(found, files.openLog(found, ports.logs(), own), own);
                    progress.oneRecovered.run();
                    return log;
                }));
            }
            progress.found.accept(futures.size());
            List<LogDirectory.Recovered> recovered = new ArrayList<>();
            for (Future<LogDirectory.Recovered> future : futures) {
                recovered.add(Uninterruptibles.getUninterruptibly(future));
            }
            return recovered;
        } catch (ExecutionException e) {
            throw new IOException("cannot recover a log: " + e.getCause().getMessage(), e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    @Override
    public LogDirectory directory() {
        return directory;
    }

    public AssignedLogs assigned() {
        return assigned;
    }

    /** Blocking: stores the id of this process in the directory; see {@link DataDirectory#registering}. */
    void registering(String incarnationId) throws IOException {
        directory.files().registering(incarnationId);
    }

    /** Blocking: stores the protections and the broker epoch in the directory; see {@link DataDirectory#judged}. */
    void judged(long brokerEpoch) throws IOException {
        gate.run(() -> SecuredMark.keep(root, ports.protections().has()));
        directory.files().judged(brokerEpoch, ports.logs().disk().synced());
    }

    @Override
    public void refuseCalls() {
        guard.shut();
    }

    @Override
    public boolean isIdle() {
        return guard.isIdle();
    }

    @Override
    public synchronized void close() {
        guard.shut();
        openFiles.end();
        if (notes != null) {
            notes.close();
        }
        if (directory != null) {
            directory.files().close();
        } else if (index != null) {
            index.close();
        }
    }
}
