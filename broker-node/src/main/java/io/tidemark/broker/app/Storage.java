package io.tidemark.broker.app;

import io.tidemark.broker.health.RecoveryProgress;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.RecentHighWatermarks;
import io.tidemark.broker.storage.directory.SyncNotes;
import io.tidemark.broker.storage.disk.BootEvidence;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import io.tidemark.model.metadata.SeatReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes the data directory of a broker, recovers its logs, and reports how the previous run ended. */
final class Storage implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);
    private static final String INDEX = "index";
    private static final long CHECKPOINT_LOGS_MS = 60_000;
    /** The most logs that one line names. */
    private static final int NAMED = 10;

    /** A recovered log. */
    record Recovered(DataDirectory.FoundLog found, OpenedLog opened) {}

    private final BrokerContext broker;
    private final DataDirectory directory;
    private final SyncNotes notes;
    private final List<Recovered> logs;
    private final String evidence;
    private final long previousBrokerEpoch;
    private final boolean nothingLost;
    private final boolean synced;
    private final DiskRoom room;
    private final KnownMetadata known;
    private final AssignedLogs assigned;

    private Storage(
            BrokerContext broker,
            DataDirectory directory,
            SyncNotes notes,
            AssignedLogs assigned,
            List<Recovered> logs,
            long previousBrokerEpoch,
            boolean synced)
            throws IOException {
        this.broker = broker;
        this.directory = directory;
        this.notes = notes;
        this.logs = logs;
        this.evidence = directory.evidence(synced);
        this.previousBrokerEpoch = previousBrokerEpoch;
        this.nothingLost = directory.nothingLost(synced);
        this.synced = synced;
        this.room = new DiskRoom(broker.config().log().reserveBytes());
        this.known = KnownMetadata.read(broker.node().path());
        this.assigned = assigned;
    }

    /** Recovers all logs, several at a time. Blocks until the last one is recovered. */
    static Storage open(BrokerContext broker, RecoveryProgress progress, SlowMachine machine)
            throws IOException, InterruptedException {
        Path root = broker.node().path();
        LogSettings settings = BrokerSettings.topicDefaults(broker.config()).log();
        long start = System.nanoTime();
        Boot boot = BootEvidence.of(root);
        // The tiny writes of the notes must not count as the speed of the disk.
        SyncNotes notes = new SyncNotes(new RealDisk(), root, boot);
        Disk disk = notes.watch(new RealDisk(machine::wrote, machine::synced));
        DataDirectory directory = DataDirectory.open(
                disk,
                root,
                RocksDbIndex.open(disk, root.resolve(INDEX)),
                boot,
                UUID.randomUUID().toString());
        long previousEpoch = directory.cleanBrokerEpoch().orElse(-1);
        for (Path unknown : directory.unidentified()) {
            LOG.warn(
                    "{} does not name its topic (partition.metadata is missing or damaged); if this broker still has"
                            + " a replica of the partition, it sets the folder aside and copies the replica from the"
                            + " leader",
                    unknown);
        }
        directory.startLoading();
        AssignedLogs assigned = new AssignedLogs(root, directory.checkpointed());
        List<Recovered> recovered = recoverAll(directory, assigned, settings, progress);
        directory.allLogsOpened(settings.disk().synced());
        List<LogRef> doubted = directory.state().doubted();
        LOG.info(
                "recovered {} logs in {} ms after {}{}",
                recovered.size(),
                (System.nanoTime() - start) / 1_000_000,
                previousEpoch >= 0
                        ? "a clean shutdown"
                        : directory.sameBoot()
                                ? "a crash of the process"
                                : "a restart of the machine, a new mount, a failed sync or a first start",
                doubted.isEmpty()
                        ? ""
                        : "; records may be missing in " + some(doubted)
                                + ", so the controllers compare these logs with those of the other replicas");
        return new Storage(
                broker,
                directory,
                notes,
                assigned,
                recovered,
                previousEpoch,
                settings.disk().synced());
    }

    /** After a loss of power these can be nearly all logs. */
    private static String some(List<LogRef> logs) {
        int more = logs.size() - NAMED;
        return more <= 0 ? logs.toString() : logs.subList(0, NAMED) + " and " + more + " more";
    }

    private static List<Recovered> recoverAll(
            DataDirectory directory, AssignedLogs assigned, LogSettings settings, RecoveryProgress progress)
            throws IOException, InterruptedException {
        ExecutorService pool =
                Executors.newFixedThreadPool(Math.max(2, Runtime.getRuntime().availableProcessors()));
        try {
            List<Future<Recovered>> futures = new ArrayList<>();
            for (DataDirectory.FoundLog found : directory.logs()) {
                futures.add(pool.submit(() -> {
                    Recovered log = new Recovered(found, directory.openLog(found, settings, assigned.had(found.id())));
                    progress.oneRecovered();
                    return log;
                }));
            }
            progress.found(futures.size());
            List<Recovered> recovered = new ArrayList<>();
            for (Future<Recovered> future : futures) {
                recovered.add(future.get());
            }
            return recovered;
        } catch (ExecutionException e) {
            throw new IOException("cannot recover a log: " + e.getCause().getMessage(), e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    @Override
    public void register(Registry registry) {
        Jobs jobs = registry.jobs();
        jobs.every(
                RecentHighWatermarks.STORE_EVERY_MS,
                "note the recent high watermarks",
                directory.recentHighWatermarks()::store);
        jobs.writeEvery(
                broker.config().replication().highWatermarkCheckpointIntervalMs(),
                "store the position in the metadata log",
                known::keep);
        jobs.writeEvery(CHECKPOINT_LOGS_MS, "store the recovery points", directory::checkpointRecoveryPoints);
    }

    /** Writes the marker of a clean shutdown, as the last step of the stop (R7.4). */
    @Override
    public void closeInOrder(Shutdown shutdown) throws IOException {
        notes.close();
        if (shutdown.clean()) {
            known.keep();
            directory.closeCleanly(broker.epoch().getAsLong());
            LOG.info("shut down cleanly");
        } else {
            directory.close();
            LOG.warn("shut down, but not cleanly: the next start recovers the logs");
        }
    }

    @Override
    public void close() {
        notes.close();
        directory.close();
    }

    DiskRoom room() {
        return room;
    }

    AssignedLogs assigned() {
        return assigned;
    }

    KnownMetadata known() {
        return known;
    }

    /** False after a crash, since the missing replicas then matter more than latency. */
    boolean worthWarmingUp() {
        return previousBrokerEpoch >= 0 && !logs.isEmpty();
    }

    DataDirectory directory() {
        return directory;
    }

    List<Recovered> logs() {
        return logs;
    }

    /** {@link DataDirectory#evidence}. */
    String evidence() {
        return evidence;
    }

    /** R7.4: the broker epoch of the previous run if that was shut down cleanly, otherwise -1. */
    long previousBrokerEpoch() {
        return previousBrokerEpoch;
    }

    /** B1, rule 5: reports the content of each log. Must be called before anything is written to the logs. */
    List<SeatReport> reports(int brokerId) {
        return logs.stream()
                .map(log -> log.opened().report(brokerId, log.found().id()))
                .toList();
    }

    /** {@link DataDirectory#judged}. */
    void judged(long brokerEpoch) throws IOException {
        directory.judged(brokerEpoch, synced);
    }

    /** {@link DataDirectory#nothingLost}. */
    boolean nothingLost() {
        return nothingLost;
    }
}
