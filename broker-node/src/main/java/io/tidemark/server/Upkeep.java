package io.tidemark.server;

import com.google.common.collect.Maps;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.health.CleanerMetrics;
import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.health.JournalMetrics;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.TrustedTime;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the background work of a broker: the {@link Jobs} of all parts, retention, and the cleaner. */
final class Upkeep implements Part {
    /**
     * A broker that starts on a full disk has only its reserve until the first retention. By then it leads the
     * partitions that it can lead.
     */
    private static final long FIRST_RETENTION_MS = 5_000;

    private final BrokerContext broker;
    private final BrokerThreads threads;
    private final Jobs jobs;
    private final Storage storage;
    private final List<DataDrive> drives;
    private final Partitions partitions;
    private final AllHosts hosts;
    private final Map<DataDrive, CleanerThread> cleaners;

    private Consumer<TrustedTime> atRetention = time -> {};

    Upkeep(BrokerContext broker, BrokerThreads threads, Jobs jobs, Storage storage, LoopWiring loops) {
        this.broker = broker;
        this.threads = threads;
        this.jobs = jobs;
        this.storage = storage;
        this.drives = storage.drives().all();
        this.partitions = loops.partitions();
        this.hosts = loops.hosts();
        this.cleaners = Maps.toMap(
                drives,
                drive -> new CleanerThread(
                        broker.config(),
                        storage.threadsOf(drive),
                        partitions,
                        drive.room(),
                        broker.image(),
                        broker.fatal()));
    }

    /** Sets the work that begins with each check of retention by time. It gets the time, and must not block. */
    void atRetention(Consumer<TrustedTime> work) {
        atRetention = work;
    }

    @Override
    public void register(Registry registry) {
        BrokerConfig config = broker.config();
        DiskPressure pressure = new DiskPressure(partitions, broker.image());
        registry.health().add(pressure);
        registry.health().add(new JournalMetrics(partitions));
        registry.health()
                .add(new CleanerMetrics(
                        partitions,
                        config.disks().directories(),
                        () -> drives.stream()
                                .filter(DataDrive::usable)
                                .mapToLong(drive -> cleaners.get(drive).msSinceLook())
                                .max()
                                .orElse(0),
                        () -> cleaners.values().stream()
                                .mapToLong(one -> one.scrubber().bytesRead())
                                .sum()));

        long retentionMs = config.log().retentionCheckIntervalMs();
        jobs.every(Math.min(FIRST_RETENTION_MS, retentionMs), retentionMs, "start retention", this::applyRetention);
        for (DataDrive drive : drives) {
            jobs.lookEvery(
                    drive,
                    DiskWatch.LOOK_MS,
                    "measure the free disk space",
                    new DiskWatch(drive.room(), drive.path(), pressure, this::applyRetention)::look);
        }
        jobs.every(config.log().producerIdExpirationCheckIntervalMs(), "expire producer ids", this::expireProducers);
    }

    @Override
    public void start() {
        jobs.start();
        cleaners.forEach((drive, cleaner) -> cleaner.start(hosts.on(drive), broker.clock()::trusted));
    }

    @Override
    public void close() {
        threads.stopPeriodicWork();
        drives.forEach(drive -> storage.threadsOf(drive).stopPeriodicWork());
        cleaners.values().forEach(CleanerThread::stop);
    }

    private void expireProducers() {
        TrustedTime time = broker.clock().trusted();
        hosts.postInSlices(host -> host.upkeep().forgetSilentProducers(time));
    }

    private void applyRetention() {
        TrustedTime time = broker.clock().trusted();
        hosts.postInSlices(host -> host.upkeep().applyRetention(time));
        if (time.nowMs() != SegmentLog.NO_CLOCK) {
            atRetention.accept(time);
        }
    }
}
