package io.tidemark.broker.core.tier;

import java.util.List;

/**
 * An age and a size beyond which the oldest records are uploaded, leave the disks, or are deleted. Either one suffices, and
 * -1 means no limit.
 */
public record RetentionLimit(long ms, long bytes) {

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
            boolean old = ms >= 0 && nowMs >= 0 && next.agesFromMs() < nowMs - ms;
            boolean surplus = bytes >= 0 && newerBytes >= bytes;
            if (next.end() > from && (next.end() > to || !(old || surplus))) {
                break;
            }
            end = Math.max(end, next.end());
        }
        return end;
    }
}
