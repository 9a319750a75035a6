package io.tidemark.broker.app;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.health.CleanerMetrics;
import io.tidemark.broker.health.ClockWatch;
import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the background work of a broker: the {@link Jobs} of all parts, retention, and the cleaner. */
final class Upkeep implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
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
    private final ClockWatch clocks;
    private final Map<DataDrive, CleanerThread> cleaners;
    /** A clock stays wrong until an operator sets it, so the warning is logged only every ten minutes. */
    private final RateLimiter complaints = RateLimiter.create(1.0 / 600);

    Upkeep(
            BrokerContext broker,
            BrokerThreads threads,
            Jobs jobs,
            Storage storage,
            LoopWiring loops,
            ClockWatch clocks) {
        this.broker = broker;
        this.threads = threads;
        this.jobs = jobs;
        this.storage = storage;
        this.drives = storage.drives().all();
        this.partitions = loops.partitions();
        this.hosts = loops.hosts();
        this.clocks = clocks;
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

    @Override
    public void register(Registry registry) {
        BrokerConfig config = broker.config();
        DiskPressure pressure = new DiskPressure(partitions, broker.image());
        registry.health().add(pressure);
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
        cleaners.forEach((drive, cleaner) -> cleaner.start(hosts.on(drive), this::soundTime));
    }

    @Override
    public void close() {
        threads.stopPeriodicWork();
        drives.forEach(drive -> storage.threadsOf(drive).stopPeriodicWork());
        cleaners.values().forEach(CleanerThread::stop);
    }

    private void expireProducers() {
        long nowMs = soundTime();
        if (nowMs != SegmentLog.NO_CLOCK) {
            hosts.postInSlices(host -> host.upkeep().forgetSilentProducers(nowMs));
        }
    }

    private void applyRetention() {
        long nowMs = soundTime();
        hosts.postInSlices(host -> host.upkeep().applyRetention(nowMs, clocks.controllerMs()));
    }

    /**
     * Returns the wall clock's time if it is reliable enough to decide what has expired, otherwise
     * {@link SegmentLog#NO_CLOCK}.
     */
    private long soundTime() {
        long wallMs = System.currentTimeMillis();
        MonoTime now = MonoClock.SYSTEM.now();
        clocks.warning(wallMs, now).filter(warning -> complaints.tryAcquire()).ifPresent(LOG::warn);
        return clocks.isSound(wallMs, now) ? wallMs : SegmentLog.NO_CLOCK;
    }
}
