package io.tidemark.model.metadata;

/**
 * The note that the backup tool leaves in the metadata after each backup, so that the cluster can show the age of the
 * last one (W2). Times are on the wall clock.
 *
 * @param timeMs the moment that the last backup shows
 * @param intervalMs the time after which the tool makes the next backup; 0 if it makes only one
 * @param complete true if the last backup is atomic, and has the present state of every partition
 * @param lastCompleteMs the moment of the last complete backup; 0 if there was none
 * @param topics the number of topics in the last backup
 * @param clusterTopics includes the topics that the backup has left out; both numbers are 0 if they are unknown
 */
public record LastBackup(
        long timeMs, long intervalMs, boolean complete, long lastCompleteMs, int topics, int clusterTopics) {
    /** Allows for a restart of the tool, and for clocks that differ. */
    private static final long GRACE_MS = 60_000;

    public long ageMs(long nowMs) {
        return Math.max(0, nowMs - timeMs);
    }

    /** True if the next backup is late. It gets a second interval for its copying. */
    public boolean isOverdue(long nowMs) {
        return intervalMs > 0 && (ageMs(nowMs) - GRACE_MS) / 2 >= intervalMs;
    }
}
