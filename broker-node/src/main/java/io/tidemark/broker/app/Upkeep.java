package io.tidemark.broker.app;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.health.CleanerMetrics;
import io.tidemark.broker.health.ClockWatch;
import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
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
    private final DiskRoom room;
    private final Partitions partitions;
    private final AllHosts hosts;
    private final ClockWatch clocks;
    private final CleanerThread cleaner;
    /** A clock stays wrong until an operator sets it, so the warning is logged only every ten minutes. */
    private final RateLimiter complaints = RateLimiter.create(1.0 / 600);

    Upkeep(BrokerContext broker, BrokerThreads threads, Jobs jobs, DiskRoom room, LoopWiring loops, ClockWatch clocks) {
        this.broker = broker;
        this.threads = threads;
        this.jobs = jobs;
        this.room = room;
        this.partitions = loops.partitions();
        this.hosts = loops.hosts();
        this.clocks = clocks;
        this.cleaner = new CleanerThread(broker.config(), threads, partitions, room, broker.image(), broker.fatal());
    }

    @Override
    public void register(Registry registry) {
        BrokerConfig config = broker.config();
        DiskPressure pressure = new DiskPressure(room, partitions);
        registry.health().add(pressure);
        registry.health()
                .add(new CleanerMetrics(
                        partitions, broker.node().path(), cleaner::msSinceLook, cleaner.scrubber()::bytesRead));

        long retentionMs = config.log().retentionCheckIntervalMs();
        jobs.every(Math.min(FIRST_RETENTION_MS, retentionMs), retentionMs, "start retention", this::applyRetention);
        DiskWatch disk = new DiskWatch(room, config.directory(), pressure, this::applyRetention);
        jobs.every(0, DiskWatch.LOOK_MS, "measure the free disk space", disk::look);
        jobs.every(config.log().producerIdExpirationCheckIntervalMs(), "expire producer ids", this::expireProducers);
    }

    @Override
    public void start() {
        jobs.start(threads);
        cleaner.start(hosts, this::soundTime);
    }

    @Override
    public void close() {
        threads.stopPeriodicWork();
        cleaner.stop();
    }

    private void expireProducers() {
        long nowMs = soundTime();
        if (nowMs != SegmentLog.NO_CLOCK) {
            hosts.post(host -> host.upkeep().forgetSilentProducers(nowMs));
        }
    }

    private void applyRetention() {
        long nowMs = soundTime();
        hosts.post(host -> host.upkeep().applyRetention(nowMs));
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
