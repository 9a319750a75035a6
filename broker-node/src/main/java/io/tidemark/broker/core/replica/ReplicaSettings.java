package io.tidemark.broker.core.replica;

/**
 * The part of the broker's configuration that a replica needs.
 *
 * @param self id of this broker
 * @param lagTimeMaxMs how long a member may lag before it leaves the ISR (R4.13, B7), milliseconds
 * @param slowTimeMinMs the unit of the limits for slow replicas (B24), milliseconds; 0 if none is ever slow
 * @param alterRetryMs pause before an AlterPartition without a definite answer is sent again, milliseconds
 * @param refusedRetryMs pause before a joiner that the controllers found ineligible is proposed again, milliseconds
 * @param fetchBackoffMs pause of a follower after an error (R6.12), milliseconds
 * @param fetchRetryMs pause of a follower whose leader does not have its epoch yet, milliseconds
 * @param lease of the broker, shared by its replicas (B6)
 * @param distances from this broker to the other racks, shared likewise (RK8)
 */
public record ReplicaSettings(
        int self,
        long lagTimeMaxMs,
        long slowTimeMinMs,
        long alterRetryMs,
        long refusedRetryMs,
        long fetchBackoffMs,
        long fetchRetryMs,
        LeaderLease lease,
        RackDistances distances) {
    private static final long ALTER_RETRY_MS = 50;
    private static final long REFUSED_RETRY_MS = 500;
    private static final long FETCH_RETRY_MS = 20;

    /** Creates settings with the usual values of the three pauses that no configuration key sets. */
    public static ReplicaSettings of(
            int self, long lagTimeMaxMs, long slowTimeMinMs, long fetchBackoffMs, LeaderLease lease) {
        return new ReplicaSettings(
                self,
                lagTimeMaxMs,
                slowTimeMinMs,
                ALTER_RETRY_MS,
                REFUSED_RETRY_MS,
                fetchBackoffMs,
                FETCH_RETRY_MS,
                lease,
                new RackDistances());
    }

    /** The default settings of broker {@code self}, with an endless lease and no search for slow replicas. */
    public static ReplicaSettings defaults(int self) {
        return of(self, 30_000, 0, 1000, LeaderLease.endless());
    }
}
