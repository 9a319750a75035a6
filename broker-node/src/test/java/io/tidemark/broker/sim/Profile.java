package io.tidemark.broker.sim;

import io.tidemark.broker.storage.log.LogSettings;
import java.util.EnumSet;
import java.util.Set;

/**
 * The parameters that a seed determines: size of the cluster, settings, and kinds of faults. Each seed has only some of
 * these kinds, because many kinds together can hide problems that fewer reveal.
 */
record Profile(
        int brokers,
        int partitions,
        int minIsr,
        long lagTimeMaxMs,
        LogSettings log,
        long slowestSyncMicros,
        int producers,
        long thinkMicros,
        long faultMicros,
        int loops,
        Set<Fault> faults) {
    private static final Set<Fault> DAMAGE = EnumSet.of(Fault.OLDER_COPY, Fault.CUT_LOG);

    static Profile of(Chance chance, boolean smallSegments, long deleteRetentionMs) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (Fault fault : EnumSet.range(Fault.PROCESS_CRASH, Fault.LOST_TAIL)) {
            if (chance.oneIn(2)) {
                faults.add(fault);
            }
        }
        int segment = chance.between(2, 16) << (smallSegments ? 7 : 10);
        // Keep this order: another one would change the run of every seed.
        int flush = chance.between(2, 24) << 10;
        int hot = chance.oneIn(3) ? 4096 : 1 << 20;
        int retention = chance.oneIn(4) ? chance.between(8, 64) << (smallSegments ? 8 : 10) : -1;
        boolean synced = chance.oneIn(4);
        LogSettings log = log(segment, retention, deleteRetentionMs, flush, hot, synced);
        Profile profile = new Profile(
                chance.oneIn(4) ? 4 : 3,
                chance.between(2, 4),
                chance.oneIn(4) ? 1 : chance.oneIn(6) ? 3 : 2,
                chance.between(10, 60) * 100L,
                log,
                chance.between(1, 30) * 1000L,
                chance.between(2, 3),
                chance.between(60, 500) * 1000L,
                chance.between(4, 40) * 100_000L,
                chance.oneIn(4) ? 2 : 1,
                faults);
        for (Fault damage : DAMAGE) {
            if (chance.oneIn(4)) {
                faults.add(damage);
            }
        }
        return profile;
    }

    /** Returns the cluster of a schedule, whose steps are its only faults. */
    static Profile of(Schedule schedule) {
        return new Profile(
                schedule.get(Setting.BROKERS),
                schedule.get(Setting.PARTITIONS),
                schedule.get(Setting.MIN_ISR),
                schedule.get(Setting.LAG_LIMIT_MS),
                log(
                                schedule.get(Setting.SEGMENT_BYTES),
                                schedule.get(Setting.RETENTION_BYTES),
                                schedule.get(Setting.DELETE_RETENTION_MS),
                                schedule.get(Setting.FLUSH_BYTES),
                                schedule.get(Setting.HOT_BYTES),
                                schedule.get(Setting.FSYNC) == 1)
                        .withRetention(schedule.get(Setting.UNSET_RETENTION_MS), schedule.get(Setting.RETENTION_BYTES)),
                schedule.get(Setting.SLOWEST_SYNC_MS) * 1_000L,
                schedule.get(Setting.PRODUCERS),
                schedule.get(Setting.THINK_MS) * 1_000L,
                0,
                schedule.get(Setting.LOOPS),
                EnumSet.noneOf(Fault.class));
    }

    private static LogSettings log(
            int segmentBytes,
            int retentionBytes,
            long deleteRetentionMs,
            int flushBytes,
            int hotBytes,
            boolean synced) {
        return new LogSettings(
                new LogSettings.Segments(segmentBytes, 86_400_000L),
                new LogSettings.Retention(-1, retentionBytes),
                new LogSettings.Compaction(0.2, 0, Long.MAX_VALUE, deleteRetentionMs, true),
                1 << 20,
                new LogSettings.IndexSpacing(256, 1024),
                new LogSettings.Disk(
                        new LogSettings.Flush(flushBytes, Long.MAX_VALUE, Long.MAX_VALUE), hotBytes, synced),
                86_400_000L);
    }

    /** Returns this profile with fewer faults, so that leaders have the time to learn what is usual. */
    Profile calmer(boolean synced) {
        return new Profile(
                brokers,
                partitions,
                minIsr,
                lagTimeMaxMs,
                log.withSynced(synced),
                slowestSyncMicros,
                producers,
                thinkMicros,
                4 * faultMicros,
                loops,
                faults);
    }

    /** Returns this profile with two partitions and one slow producer each, which leaves the time to transactions. */
    Profile smaller() {
        return withTwoPartitions(4 * thinkMicros);
    }

    /** Returns this profile with two partitions and one producer each, at the same pace. */
    Profile withTwoPartitions() {
        return withTwoPartitions(thinkMicros);
    }

    /** Returns this profile with two partitions and a moderate pace: each tiny segment is uploaded, checked and read again. */
    Profile underTier() {
        return withTwoPartitions(Math.max(thinkMicros, 350_000));
    }

    private Profile withTwoPartitions(long pauseMicros) {
        return new Profile(
                brokers, 2, minIsr, lagTimeMaxMs, log, slowestSyncMicros, 1, pauseMicros, faultMicros, loops, faults);
    }

    /**
     * Returns this profile with little work beside the mirrored topics. No clock jumps: M20 compares clocks with
     * delete.retention.ms, which is only seconds here.
     */
    Profile underMirrors() {
        Set<Fault> others = EnumSet.copyOf(faults);
        others.remove(Fault.CLOCK_JUMP);
        return new Profile(
                brokers, 1, minIsr, lagTimeMaxMs, log, slowestSyncMicros, 1, 2_000_000, 2 * faultMicros, loops, others);
    }

    Profile withSpareBroker() {
        return new Profile(
                brokers + 1,
                partitions,
                minIsr,
                lagTimeMaxMs,
                log,
                slowestSyncMicros,
                producers,
                thinkMicros,
                faultMicros,
                loops,
                faults);
    }

    Profile withMinIsr(int other) {
        return new Profile(
                brokers,
                partitions,
                other,
                lagTimeMaxMs,
                log,
                slowestSyncMicros,
                producers,
                thinkMicros,
                faultMicros,
                loops,
                faults);
    }

    /** Returns the same profile without faults. */
    Profile quiet() {
        return quiet(log);
    }

    /** Returns the same profile for a trial, whose crashes are the only faults. */
    Profile of(Trial trial) {
        return quiet(log.withSynced(trial.durability() == Trial.Durability.FSYNC));
    }

    private Profile quiet(LogSettings settings) {
        return new Profile(
                brokers,
                partitions,
                minIsr,
                lagTimeMaxMs,
                settings,
                slowestSyncMicros,
                producers,
                thinkMicros,
                faultMicros,
                loops,
                EnumSet.noneOf(Fault.class));
    }
}
