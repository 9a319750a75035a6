package io.tidemark.broker.storage.log;

/**
 * A topic's settings for the cold tier. If the tier is enabled, -1 means no limit, and no value refers to another setting.
 * Otherwise the numbers are the broker's defaults as its file has them, and have no effect.
 *
 * @param copyDisabled true if nothing more is uploaded; local retention then has no limit
 * @param copyLagMs a closed segment is uploaded at this age, or once {@code copyLagBytes} of newer records follow it
 */
public record TierSettings(
        boolean enabled,
        boolean copyDisabled,
        long localRetentionMs,
        long localRetentionBytes,
        long copyLagMs,
        long copyLagBytes) {

    private static final long AS_RETENTION = -2;
    private static final long COMPACTED_LOCAL_MS = 86_400_000;
    /** A local retention near 0 would otherwise give each batch a segment. */
    private static final long LEAST_SEGMENT_MS = 1_000;

    /** Kafka's defaults. */
    public static final TierSettings OFF = new TierSettings(false, false, AS_RETENTION, AS_RETENTION, 0, -1);

    /** Replaces the values that refer to other settings. Compaction reaches only records that have left the disks (H20). */
    TierSettings resolved(LogSettings log, boolean compacted) {
        long ms = localRetentionMs == AS_RETENTION ? log.retention().ms() : localRetentionMs;
        long bytes = localRetentionBytes == AS_RETENTION ? log.retention().bytes() : localRetentionBytes;
        if (compacted) {
            ms = tighter(ms, localRetentionMs == AS_RETENTION ? COMPACTED_LOCAL_MS : -1);
            long maxLagMs = log.compaction().maxLagMs();
            ms = tighter(ms, maxLagMs == Long.MAX_VALUE ? -1 : maxLagMs);
        }
        return copyDisabled
                ? new TierSettings(enabled, true, -1, -1, -1, -1)
                : new TierSettings(enabled, false, ms, bytes, tighter(copyLagMs, ms), tighter(copyLagBytes, bytes));
    }

    /** Only closed segments leave the disks, so local retention also rolls the active one (H9). */
    LogSettings.Segments limit(LogSettings.Segments segments) {
        long ms = localRetentionMs < 0
                ? segments.ms()
                : Math.min(segments.ms(), Math.max(localRetentionMs, LEAST_SEGMENT_MS));
        return new LogSettings.Segments(segments.bytes(), ms, Math.min(segments.jitterMs(), ms));
    }

    private static long tighter(long limit, long other) {
        return limit < 0 || other < 0 ? Math.max(limit, other) : Math.min(limit, other);
    }
}
