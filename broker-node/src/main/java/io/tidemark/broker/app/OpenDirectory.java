package io.tidemark.broker.app;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.broker.health.RecoveryProgress;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.DataDirectory;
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
import io.tidemark.broker.storage.io.GuardedDisk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.RoutedIndex;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.NodeDirectory;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One opening of a data directory on a real disk: recovers its logs, and holds its lock, index and files until it is
 * closed. {@link DataDrive} creates a new one for each attempt, so that late work from before a failure cannot touch
 * the recovered logs (D7).
 */
final class OpenDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);
    private static final String INDEX = "index";
    /** The most logs that one line names. */
    private static final int NAMED = 10;

    final DiskGuard guard;
    /** The {@link #guard}, or an open gate for the only directory of a broker, whose failure ends the process. */
    final Gate gate;

    private final BrokerContext broker;
    private final Path root;
    private final LogSettings settings;
    private NodeDirectory node;
    private Boot boot;
    private SyncNotes notes;
    private Disk disk;
    private OffsetIndex index;
    private AssignedLogs assigned;
    private volatile LogDirectory directory;

    OpenDirectory(BrokerContext broker, Path root) {
        this.broker = broker;
        this.root = root;
        this.settings = BrokerSettings.topicDefaults(broker.config()).log();
        this.guard = new DiskGuard(root);
        this.gate = several() ? guard : Gate.OPEN;
    }

    private boolean several() {
        return broker.config().disks().several();
    }

    /** Blocking: takes the lock, and returns the spare folders. */
    List<SpareFolder> attach(Gate.Query<NodeDirectory> lock, SlowMachine machine) throws IOException {
        gate.run(() -> {
            node = lock.get();
            if (node != broker.node()) {
                node.restrict(broker.config().security());
            }
            boot = BootEvidence.of(root);
            // The tiny writes of the notes must not count as the speed of the disk.
            notes = new SyncNotes(new RealDisk(), root, boot);
            Disk real = new RealDisk(machine::wrote, machine::synced);
            Disk noted = notes.watch(real, several() ? new GuardedDisk(real, guard) : real);
            disk = several() ? new GuardedDisk(noted, guard) : noted;
        });
        return several() ? SpareFolder.list(disk, root) : List.of();
    }

    String id() {
        return node.directoryId();
    }

    /** Blocking: recovers all logs, several at a time. */
    void recover(BrokenMoves moves, RecoveryProgress progress, Function<DataDirectory, LogDirectory> wrap)
            throws IOException {
        long start = System.nanoTime();
        gate.run(() -> index = RocksDbIndex.open(new RealDisk(), root.resolve(INDEX)));
        DataDirectory files = DataDirectory.open(
                disk,
                root,
                several() ? new RoutedIndex(guard, () -> index) : index,
                boot,
                UUID.randomUUID().toString(),
                moves);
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
                broker.id(), recoverAll(files, progress), settings.disk().synced());
        directory = opened;
        List<QuorumCommand.LogRef> doubted = files.state().doubted();
        LOG.info(
                "{}recovered {} logs in {} ms after {}{}",
                several() ? root + ": " : "",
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

    private List<LogDirectory.Recovered> recoverAll(DataDirectory files, RecoveryProgress progress) throws IOException {
        ExecutorService pool = Executors.newFixedThreadPool(
                Math.max(2, Runtime.getRuntime().availableProcessors()), Threads.numberedDaemons("recovery"));
        try {
            List<Future<LogDirectory.Recovered>> futures = new ArrayList<>();
            for (DataDirectory.FoundLog found : files.logs()) {
                futures.add(pool.submit(() -> {
                    boolean own = assigned.had(found.id());
                    LogDirectory.Recovered log =
                            new LogDirectory.Recovered(found, files.openLog(found, settings, own), own);
                    progress.oneRecovered();
                    return log;
                }));
            }
            progress.found(futures.size());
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

    /** Null until the logs are recovered. */
    LogDirectory directory() {
        return directory;
    }

    AssignedLogs assigned() {
        return assigned;
    }

    /** Blocking: stores the broker epoch in the directory; see {@link DataDirectory#judged}. */
    void judged(long brokerEpoch) throws IOException {
        if (several()) {
            gate.run(node::markAsOneOfSeveral);
        }
        directory.files().judged(brokerEpoch, settings.disk().synced());
    }

    /** Blocking: stores nothing, and frees all that would keep the disk from being unmounted. */
    synchronized void close() {
        guard.shut();
        if (notes != null) {
            notes.close();
        }
        if (directory != null) {
            directory.files().close();
        } else if (index != null) {
            index.close();
        }
        if (disk instanceof GuardedDisk guarded) {
            guarded.closeFiles();
        }
        if (node != null && several() && !(node == broker.node() && broker.sharesNode())) {
            try {
                node.close();
            } catch (DirectoryException e) {
                LOG.debug("the lock of {} went with its descriptor", root, e);
            }
        }
    }
}
