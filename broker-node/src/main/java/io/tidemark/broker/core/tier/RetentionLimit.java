package io.tidemark.broker.core.tier;

import java.util.List;

/**
 * An age and a size beyond which the oldest records are uploaded, leave the disks, or are deleted. Either one suffices, and
 * -1 means no limit.
 *
 * @param byArrival true if the age counts from the arrival of records with earlier timestamps (G2.20)
 * @param keptFrom the age applies to no record at or above this offset
 */
public record RetentionLimit(long ms, long bytes, boolean byArrival, long keptFrom) {
    public RetentionLimit(long ms, long bytes) {
        this(ms, bytes, false, Long.MAX_VALUE);
    }

    /**
     * Returns the end offset of the oldest units that exceed this limit. The result is at least {@code from}, and
     * includes no unit that ends above {@code to}.
     *
     * @param totalBytes the size of the units and of all newer records
     * @param nowMs the wall time; negative if the clock is not to be trusted
     */
    long passed(List<RetentionUnit> units, long totalBytes, long nowMs, long from, long to) {
        long end = from;
        long newerBytes = totalBytes;
        for (RetentionUnit next : units) {
            newerBytes -= next.bytes();
            long agesFromMs = Math.max(next.agesFromMs(), byArrival ? next.arrivedMs() : -1);
            boolean old = ms >= 0 && nowMs >= 0 && agesFromMs < nowMs - ms && next.end() <= keptFrom;
            boolean surplus = bytes >= 0 && newerBytes >= bytes;
            if (next.end() > from && (next.end() > to || !(old || surplus))) {
                break;
            }
            end = Math.max(end, next.end());
        }
        return end;
    }
}
