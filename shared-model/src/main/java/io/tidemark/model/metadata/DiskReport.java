package io.tidemark.model.metadata;

import java.util.List;

/**
 * A broker's report of one data directory to the active controller. {@code previousBrokerEpoch}, {@code nothingCut} and
 * {@code doubts} are evidence of whether its logs are intact. They count only in a {@link
 * QuorumCommand.RegisterBroker}, which explains them.
 *
 * @param logs all its logs if the directory has just been opened; else none
 */
public record DiskReport(
        DiskState disk,
        long previousBrokerEpoch,
        boolean nothingCut,
        QuorumCommand.DirectoryState doubts,
        List<ReplicaReport> logs) {
    /** @param complete true if the broker could read every directory of {@code log.dirs} (D6) */
    public record All(List<DiskReport> disks, boolean complete) {
        public static final All NONE = new All(List.of(), true);
    }

    /** Reports without evidence, so that no log counts as intact. */
    public DiskReport(DiskState disk, List<ReplicaReport> logs) {
        this(disk, -1, false, QuorumCommand.DirectoryState.UNKNOWN, logs);
    }
}
