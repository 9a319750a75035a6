package io.tidemark.broker.app;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.app.UpkeepJob.Work;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.health.ClockWatch;
import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.health.FollowerLag;
import io.tidemark.broker.health.LagTrend;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.RecentHighWatermarks;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic work of a broker: checkpoints, retention, and checks of its lease, its clock and its followers.
 */
final class Upkeep {
    private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
    private static final long CHECKPOINT_LOGS_MS = 60_000;
    private static final long COMPARE_HISTORY_MS = 600_000;
    private static final long KEEP_ROOM_MS = 5_000;
    /**
     * A broker that starts on a full disk has only its reserve until the first retention. By then it leads the
     * partitions that it can lead.
     */
    private static final long FIRST_RETENTION_MS = 5_000;

    private final BrokerConfig config;
    private final BrokerThreads threads;
    private final DataDirectory directory;
    private final DiskRoom room;
    private final Partitions partitions;
    private final AllHosts hosts;
    private final ClockWatch clocks;
    private final Consumer<String> fatal;
    /** A clock stays wrong until an operator sets it, so the warning is logged only every ten minutes. */
    private final RateLimiter complaints = RateLimiter.create(1.0 / 600);

    /** {@code fatal} receives the reason when the broker cannot continue. */
    Upkeep(
            BrokerConfig config,
            BrokerThreads threads,
            DataDirectory directory,
            DiskRoom room,
            Partitions partitions,
            AllHosts hosts,
            ClockWatch clocks,
            Consumer<String> fatal) {
        this.config = config;
        this.threads = threads;
        this.directory = directory;
        this.room = room;
        this.partitions = partitions;
        this.hosts = hosts;
        this.clocks = clocks;
        this.fatal = fatal;
    }

    /**
     * Starts the periodic work; {@link BrokerThreads#stopPeriodicWork} ends it.
     *
     * @param keepKnown records how far the metadata was received
     * @param compareHistory compares the last received metadata entry with the controllers' entry
     * @param keepRoom limits the connections to the file descriptors that remain
     */
    void start(Work keepKnown, Work compareHistory, LeaderLease lease, LagTrend trend, Work keepRoom) {
        every(KEEP_ROOM_MS, "count the free file descriptors", keepRoom);
        every(COMPARE_HISTORY_MS, "compare the metadata with that of the controllers", compareHistory);
        long checkpointMs = config.replication().highWatermarkCheckpointIntervalMs();
        writeEvery(
                checkpointMs,
                "store the high watermarks",
                () -> directory.checkpointHighWatermarks(hosts.highWatermarks()));
        every(
                RecentHighWatermarks.STORE_EVERY_MS,
                "note the recent high watermarks",
                directory.recentHighWatermarks()::store);
        writeEvery(checkpointMs, "store the position in the metadata log", keepKnown);
        writeEvery(CHECKPOINT_LOGS_MS, "store the recovery points", directory::checkpointRecoveryPoints);
        every(
                config.session().heartbeatIntervalMs(),
                "check the lease of the leaders",
                () -> look(lease, compareHistory));
        every(
                trend.everyMs(),
                "measure the lag of the followers",
                () -> FollowerLag.of(partitions, trend.everyMs()).ifPresent(trend::look));
        long retentionMs = config.log().retentionCheckIntervalMs();
        threads.every(
                Math.min(FIRST_RETENTION_MS, retentionMs),
                retentionMs,
                UpkeepJob.of("start retention", this::applyRetention));
        DiskWatch disk =
                new DiskWatch(room, config.directory(), new DiskPressure(room, partitions), this::applyRetention);
        threads.every(0, DiskWatch.LOOK_MS, UpkeepJob.of("measure the free disk space", disk::look));
        every(config.log().producerIdExpirationCheckIntervalMs(), "expire producer ids", () -> {
            long nowMs = soundTime();
            if (nowMs != SegmentLog.NO_CLOCK) {
                hosts.post(host -> host.upkeep().forgetSilentProducers(nowMs));
            }
        });
    }

    private void applyRetention() {
        long nowMs = soundTime();
        hosts.post(host -> host.upkeep().applyRetention(nowMs));
    }

    /**
     * Returns the wall clock's time if it is reliable enough to decide what has expired, otherwise
     * {@link SegmentLog#NO_CLOCK}.
     */
    long soundTime() {
        long wallMs = System.currentTimeMillis();
        MonoTime now = MonoClock.SYSTEM.now();
        clocks.warning(wallMs, now).filter(warning -> complaints.tryAcquire()).ifPresent(LOG::warn);
        return clocks.isSound(wallMs, now) ? wallMs : SegmentLog.NO_CLOCK;
    }

    private void look(LeaderLease lease, Work compareHistory) throws IOException {
        if (!lease.runs(MonoClock.SYSTEM.now())) {
            compareHistory.run();
            hosts.post(host -> host.receive(new ReplicaEvent.LeaseRanOut()));
        }
    }

    private void every(long intervalMs, String purpose, Work work) {
        threads.every(intervalMs, intervalMs, UpkeepJob.of(purpose, work));
    }

    private void writeEvery(long intervalMs, String purpose, Work work) {
        threads.every(intervalMs, intervalMs, UpkeepJob.writing(config.directory(), fatal, purpose, work));
    }
}
