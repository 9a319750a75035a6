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
 */
public record ReplicaSettings(
        int self,
        long lagTimeMaxMs,
        long slowTimeMinMs,
        long alterRetryMs,
        long refusedRetryMs,
        long fetchBackoffMs,
        long fetchRetryMs,
        LeaderLease lease) {

    /** The default settings of broker {@code self}, with an endless lease and no search for slow replicas. */
    public static ReplicaSettings defaults(int self) {
        return new ReplicaSettings(self, 30_000, 0, 50, 500, 1000, 20, LeaderLease.endless());
    }
}
