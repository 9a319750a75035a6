package io.tidemark.tool.backup.format;

import java.util.List;

/**
 * Describes one backup for listings and for choosing among backups. It stands at the beginning of the catalog.
 *
 * @param id a rising number and a random part; later backups sort after earlier ones
 * @param historyId tells apart clusters that were formatted with the same cluster id
 * @param timeMs a complete backup has every record that was acknowledged before this time
 * @param partial true if this is no backup, but only lets a killed run continue (W3)
 * @param atomic true if all partitions end at one cut, which tears no transaction (W4)
 * @param complete false if a partition or the offsets of a group could not be read (W5)
 * @param heldMs the time for which the cut held commits back
 * @param clusterTopics includes the topics that the user has excluded; 0 in a backup of release 0.4, and in a cold tier
 * @param bytes the size of all pieces
 * @param newBytes the bytes that the run has copied
 * @param problems the first reasons why the backup is not atomic or not complete
 */
public record Summary(
        String id,
        String clusterId,
        long historyId,
        long timeMs,
        boolean partial,
        boolean atomic,
        boolean complete,
        long heldMs,
        int topics,
        int clusterTopics,
        int partitions,
        long bytes,
        long newBytes,
        List<String> problems) {
    /** The problem of every backup of a twin. */
    public static final String MIRRORED =
            "some topics are copies of a mirror, and the commits of their source cannot be held back";

    /** True if the backup is known to lack topics of its cluster. */
    public boolean leavesOutTopics() {
        return topics < clusterTopics;
    }

    /** True if the defaults for topics may be those of a single broker, as in a backup of release 0.4 (W13). */
    public boolean hasUnsureDefaults() {
        return clusterTopics == 0;
    }

    /** True if the backup is as good as its cluster allows: atomic, or a complete one of a twin. */
    public boolean successful() {
        return atomic || (complete && problems.equals(List.of(MIRRORED)));
    }
}
