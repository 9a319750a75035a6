package io.tidemark.broker.app;

import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.health.RecoveryProgress;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.CopyAccounts;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.RecentHighWatermarks;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.node.DirectoryException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes the data directories of a broker, and reports how their previous run ended. */
final class Storage implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);
    private static final long CHECKPOINT_LOGS_MS = 60_000;
    /** New metadata waits this long for a slow disk, if another one has stored its position. */
    private static final long SLOW_DISK_MS = 500;

    private final BrokerContext broker;
    private final List<DataDrive> drives = new ArrayList<>();
    private final boolean several;
    /** Looks for calls that hang. It ends last, because the shutdown writes too. */
    private final BrokerThreads watch;

    private final LogDirectories directories;
    private final KnownMetadata known;
    /** The last write of {@link #known} to each drive. */
    private final Map<DataDrive, CompletableFuture<Void>> knownWrites = new HashMap<>();

    private volatile Runnable afterWatch = () -> {};

    /** Blocks until all logs are recovered. Of several directories, one that cannot be used stays offline (D6). */
    Storage(BrokerContext broker, BrokerThreads threads, RecoveryProgress progress, SlowMachine machine)
            throws IOException {
        this.broker = broker;
        this.several = broker.config().disks().several();
        CopyAccounts copies = new CopyAccounts();
        for (Path path : broker.config().disks().directories()) {
            drives.add(
                    new DataDrive(broker, path, several ? threads.forDisk(drives.size()) : threads, machine, copies));
        }
        this.watch = new BrokerThreads("broker-" + broker.id() + "-disk-watch-");
        if (several) {
            watch.punctually(DataDrive.WATCH_MS, UpkeepJob.of("watch the disks", () -> {
                drives.forEach(DataDrive::watch);
                afterWatch.run();
            }));
        }
        try {
            this.known = KnownMetadata.newest(open(progress), this::onAllDisks);
        } catch (IOException | RuntimeException e) {
            threads.stop();
            close();
            throw e;
        }
        this.directories = new LogDirectories(
                drives.stream().map(Drive::directory).filter(Objects::nonNull).toList(), several);
    }

    private List<KnownMetadata> open(RecoveryProgress progress) throws IOException {
        List<SpareFolder> spare = new CopyOnWriteArrayList<>();
        List<KnownMetadata> positions = new CopyOnWriteArrayList<>();
        onEach(drive -> use -> spare.addAll(drive.attach(use)));
        Map<String, Path> ids = new HashMap<>();
        for (DataDrive drive : usable()) {
            Path other = ids.put(drive.open().id(), drive.path());
            if (other != null) {
                throw new DirectoryException(other + " and " + drive.path()
                        + " have the same directory.id; is one a copy? Take it out of log.dirs");
            }
        }
        onEach(drive -> use -> {
            drive.recover(use, new BrokenMoves(List.copyOf(spare), false), progress);
            positions.add(use.gate.get(() -> KnownMetadata.read(drive.path())));
            drive.serve(use);
        });
        return positions;
    }

    private List<DataDrive> usable() {
        return drives.stream().filter(DataDrive::usable).toList();
    }

    /** Runs a step on all drives at once. Throws IOException if none is left. */
    private void onEach(Function<DataDrive, DataDrive.Use> step) throws IOException {
        if (!several) {
            step.apply(drives.get(0)).of(drives.get(0).open());
            return;
        }
        for (CompletableFuture<Void> done :
                usable().stream().map(drive -> drive.step(step.apply(drive))).toList()) {
            if (done.handle((nothing, failure) -> failure).join() instanceof DirectoryException foreign) {
                throw foreign;
            }
        }
        requireOne();
    }

    private void requireOne() throws IOException {
        if (usable().isEmpty()) {
            throw new IOException(drives.stream()
                    .map(drive -> drive.path() + ": " + drive.problem())
                    .collect(Collectors.joining("; ", "no data directory is left. ", "")));
        }
    }

    /** Any directory may be the only one that the next start can read. One call at a time. */
    private void onAllDisks(KnownMetadata.Write write) throws IOException {
        if (!several) {
            write.to(drives.get(0).path());
            return;
        }
        List<CompletableFuture<Void>> all = new ArrayList<>();
        List<CompletableFuture<Void>> prompt = new ArrayList<>();
        CompletableFuture<Void> any = new CompletableFuture<>();
        for (DataDrive drive :
                drives.stream().filter(one -> one.serving() != null).toList()) {
            CompletableFuture<Void> before = knownWrites.getOrDefault(drive, CompletableFuture.completedFuture(null));
            boolean late = !before.isDone();
            CompletableFuture<Void> done = before.thenCompose(nothing -> drive.step(use -> {
                        drive.requireMounted(use);
                        use.gate.run(() -> write.to(drive.path()));
                    }))
                    .thenRun(() -> any.complete(null))
                    .exceptionally(failure -> null);
            knownWrites.put(drive, done);
            all.add(done);
            if (!late) {
                prompt.add(done);
            }
        }
        CompletableFuture.anyOf(any, CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)))
                .join();
        CompletableFuture.allOf(prompt.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, SLOW_DISK_MS, TimeUnit.MILLISECONDS)
                .join();
        requireOne();
    }

    @Override
    public void register(Registry registry) {
        Jobs jobs = registry.jobs();
        for (DataDrive drive : drives) {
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
        drives.forEach(drive -> drive.onFailure(() -> {}));
        try {
            if (shutdown.clean()) {
                known.keep();
                drives.forEach(drive -> drive.threads.stop());
                lastWrite("mark the shutdown as clean", this::markClean);
            }
            if (shutdown.clean() && drives.stream().anyMatch(drive -> drive.serving() != null)) {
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

    /** Runs a write of the shutdown on all drives at once, and waits for those that do not fail. */
    void lastWrite(String purpose, DataDrive.Use work) throws IOException {
        if (several) {
            drives.stream()
                    .map(drive -> drive.lastWrite(purpose, work))
                    .toList()
                    .forEach(CompletableFuture::join);
        } else if (drives.get(0).serving() != null) {
            work.of(drives.get(0).open());
        }
    }

    @Override
    public void close() {
        drives.forEach(drive -> {
            drive.threads.stop();
            drive.close();
        });
        watch.stop();
    }

    List<DataDrive> drives() {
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
        List<DiskReport> found = drives.stream()
                .map(Drive::directory)
                .filter(Objects::nonNull)
                .map(LogDirectory::found)
                .toList();
        return new DiskReport.All(found, found.size() == drives.size());
    }

    /** {@link DataDirectory#judged}. */
    void judged(long brokerEpoch) throws IOException {
        onEach(drive -> use -> use.judged(brokerEpoch));
    }
}
