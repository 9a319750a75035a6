package io.tidemark.config;

/**
 * Determines when a controller writes a snapshot of the metadata. The limit that is reached first applies.
 *
 * @param maxIntervalMs time since the last snapshot, if there were changes since; 0 for no such limit
 * @param maxLogBytes bytes of records since the last snapshot
 * @param keptEntries entries of the log that stay behind a snapshot
 */
public record SnapshotConfig(long maxIntervalMs, long maxLogBytes, int keptEntries) {
    static SnapshotConfig read(ConfigReader reader) {
        return new SnapshotConfig(
                reader.number("metadata.log.max.snapshot.interval.ms"),
                reader.number("metadata.log.max.record.bytes.between.snapshots"),
                reader.integer("metadata.log.kept.entries"));
    }
}
