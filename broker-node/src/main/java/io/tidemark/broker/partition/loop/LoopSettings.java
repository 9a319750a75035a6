package io.tidemark.broker.partition.loop;

/**
 * The fixed values of a {@link PartitionLoop}.
 *
 * @param unsyncedMaxMs each write is synced within this time (G2.9); with 0, its age causes no sync
 * @param disks the number of the broker's data directories
 * @param recentBytes the loop keeps so many bytes of its newest writes for readers
 * @param epochsPerTurn the most new leader epochs that one turn stores at once
 */
public record LoopSettings(long unsyncedMaxMs, int disks, int recentBytes, int epochsPerTurn) {
    /** In a larger failover, busy partitions would wait behind the syncs of thousands of idle ones (R2.41). */
    public static final int EPOCHS_PER_TURN = 64;

    /** Gives a loop neither background syncs nor copies of its writes. */
    public static final LoopSettings BARE = new LoopSettings(0, 1, 0, EPOCHS_PER_TURN);
}
