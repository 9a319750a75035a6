package io.tidemark.model.metadata;

/**
 * The note that the backup tool leaves in the metadata after each backup, so that the cluster can show the age of the
 * last one (W2). Times are on the wall clock.
 *
 * @param timeMs the moment that the last backup shows
 * @param intervalMs the time after which the tool makes the next backup; 0 if it makes only one
 * @param complete true if the last backup is atomic, and has the present state of every partition
 * @param lastCompleteMs the moment of the last complete backup; 0 if there was none
 */
public record LastBackup(long timeMs, long intervalMs, boolean complete, long lastCompleteMs) {}
