package io.tidemark.server;

import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.disks.drive.DataDrives;
import io.tidemark.broker.disks.drive.DriveLifecycle;
import io.tidemark.broker.disks.drive.DrivePorts;
import io.tidemark.broker.disks.drive.OneDrive;
import io.tidemark.broker.disks.drive.OpenDirectory;
import io.tidemark.broker.disks.drive.SeveralDrives;
import io.tidemark.broker.health.RecoveryProgress;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.RecentHighWatermarks;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes the data directories of a broker, and reports how their previous run ended. */
final class Storage implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);
    private static final long CHECKPOINT_LOGS_MS = 60_000;

    private final BrokerContext broker;
    private final Descriptors descriptors;
    private final DataDrives drives;
    /** The threads of each directory. The only directory of a broker shares the broker's. */
    private final Map<Path, BrokerThreads> diskThreads = new HashMap<>();
    /** Looks for calls that hang. It ends last, because the shutdown writes too. */
    private final BrokerThreads watch;

    private final LogDirectories directories;
    private final KnownMetadata known;

    private volatile Runnable afterWatch = () -> {};

    /** Blocks until all logs are recovered. Of several directories, one that cannot be used stays offline (D6). */
    Storage(BrokerContext broker, BrokerThreads threads, RecoveryProgress progress, SlowMachine machine)
            throws IOException {
        this.broker = broker;
        this.watch = new BrokerThreads("broker-" + broker.id() + "-disk-watch-");
        this.descriptors = new Descriptors(
                broker.id(), broker.config().disks().directories().size());
        DrivePorts ports = ports(broker, machine);
        boolean several = ports.config().several();
        this.drives = several
                ? watchedDrives(ports, threads)
                : new OneDrive(ports, assign(broker.config().directory(), threads));
        try {
            List<KnownMetadata> positions = new CopyOnWriteArrayList<>();
            drives.open(
                    new OpenDirectory.Progress(progress::found, progress::oneRecovered),
                    path -> positions.add(KnownMetadata.read(path)));
            this.known = KnownMetadata.newest(positions, write -> drives.writeToAll(write::to));
        } catch (IOException | RuntimeException e) {
            threads.stop();
            close();
            throw e;
        }
        this.directories = new LogDirectories(
                drives.all().stream()
                        .map(Drive::directory)
                        .filter(Objects::nonNull)
                        .toList(),
                several);
    }

    private DrivePorts ports(BrokerContext broker, SlowMachine machine) {
        BrokerConfig config = broker.config();
        LongConsumer synced = ms -> {
            if (!BrokerThreads.flushing()) {
                machine.synced(ms);
            }
        };
        return new DrivePorts(
                broker.id(),
                config.disks(),
                BrokerSettings.topicDefaults(config).log(),
                JournalSettings.of(
                        config.log().journalBytes(),
                        MemoryBudget.ofProcess().journals()
                                / config.disks().directories().size()),
                config.log().reserveBytes(),
                config.security(),
                config.protections(),
                broker.node(),
                broker.sharesNode(),
                () -> new RealDisk(machine::wrote, synced, descriptors.forDirectory(), broker.clock()::wallMs),
                broker.epoch(),
                broker.stopping(),
                broker.fatal());
    }

    private DataDrives watchedDrives(DrivePorts ports, BrokerThreads threads) {
        List<Path> paths = ports.config().directories();
        SeveralDrives several = new SeveralDrives(ports, path -> assign(path, threads.forDisk(paths.indexOf(path))));
        watch.punctually(DriveLifecycle.WATCH_MS, UpkeepJob.of("watch the disks", () -> {
            several.watch();
            afterWatch.run();
        }));
        return several;
    }

    private DataDrive.Pools assign(Path directory, BrokerThreads threads) {
        diskThreads.put(directory, threads);
        return new DataDrive.Pools(threads.workers(), threads.journal(), threads::impatient);
    }

    BrokerThreads threadsOf(Drive drive) {
        return diskThreads.get(drive.path());
    }

    @Override
    public void register(Registry registry) {
        Jobs jobs = registry.jobs();
        for (DataDrive drive : drives.all()) {
            jobs.writeEvery(
                    drive, RecentHighWatermarks.STORE_EVERY_MS, "note the recent high watermarks", this::storeRecent);
            jobs.writeEvery(
                    drive,
                    CHECKPOINT_LOGS_MS,
                    "store the recovery points",
                    use -> use.directory().files().checkpointRecoveryPoints());
        }
        jobs.writeEvery(
                broker.config().replication().highWatermarkCheckpointIntervalMs(),
                "store the position in the metadata log",
                known::keep);
    }

    /** The file is dispensable, so its failure is only logged. */
    private void storeRecent(OpenDirectory use) {
        try {
            use.directory().files().recentHighWatermarks().store();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the markers of a clean shutdown, as the last step of the stop (R7.4). */
    @Override
    public void closeInOrder(Shutdown shutdown) throws IOException {
        // The loops have ended.
        drives.all().forEach(drive -> drive.onFailure(() -> {}));
        try {
            if (shutdown.clean()) {
                known.keep();
                drives.all().forEach(drive -> threadsOf(drive).stop());
                drives.lastWrite("mark the shutdown as clean", this::markClean);
            }
            if (shutdown.clean() && drives.all().stream().anyMatch(drive -> drive.serving() != null)) {
                LOG.info("shut down cleanly");
            } else {
                LOG.warn("shut down, but not cleanly: the next start recovers the logs");
            }
        } finally {
            close();
        }
    }

    private void markClean(OpenDirectory use) throws IOException {
        if (use.directory().waiting().isEmpty()) {
            use.gate.run(
                    () -> use.directory().files().closeCleanly(broker.epoch().getAsLong()));
        }
    }

    @Override
    public void close() {
        drives.all().forEach(drive -> {
            threadsOf(drive).stop();
            drive.close();
        });
        watch.stop();
    }

    Descriptors descriptors() {
        return descriptors;
    }

    DataDrives drives() {
        return drives;
    }

    LogDirectories directories() {
        return directories;
    }

    KnownMetadata known() {
        return known;
    }

    /** The listener runs after each look for calls that hang, and never with one disk. */
    void afterWatch(Runnable listener) {
        afterWatch = listener;
    }

    /** False after a crash, since the missing replicas then matter more than latency. */
    boolean worthWarmingUp() {
        return directories.serving().stream()
                .map(LogDirectory::found)
                .anyMatch(found ->
                        found.previousBrokerEpoch() >= 0 && !found.logs().isEmpty());
    }

    /** Returns the directories as the start has found them. A directory that has failed since is reported afterwards. */
    DiskReport.All found() {
        List<DiskReport> found = drives.all().stream()
                .map(Drive::directory)
                .filter(Objects::nonNull)
                .map(LogDirectory::found)
                .toList();
        return new DiskReport.All(found, found.size() == drives.all().size());
    }
}
