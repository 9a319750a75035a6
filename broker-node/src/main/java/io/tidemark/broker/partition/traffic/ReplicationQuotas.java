package io.tidemark.broker.partition.traffic;

import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ThrottledReplicas;

/**
 * The quotas of a broker for throttled replication: for what it sends as a leader, and for what it fetches as a
 * follower.
 */
public final class ReplicationQuotas {
    /** The follower sets the pace of a copy. It saves up little, because producers would feel each burst. */
    private static final long FOLLOWER_SAVED_MS = 100;

    private final ReplicationQuota leader = new ReplicationQuota();
    private final ReplicationQuota follower = new ReplicationQuota(FOLLOWER_SAVED_MS);

    private final ReplicationQuota movesOut = new ReplicationQuota();
    private final ReplicationQuota movesIn = new ReplicationQuota(FOLLOWER_SAVED_MS);

    private final ReplicationQuota disks = new ReplicationQuota();

    /** Limits the copies between the disks of this broker (D9). */
    public ReplicationQuota disks() {
        return disks;
    }

    /** Limits what a leader sends to the targets of the balancer's moves (R7.112). */
    public ReplicationQuota movesOut() {
        return movesOut;
    }

    public ReplicationQuota movesIn() {
        return movesIn;
    }

    public void moveRate(long bytesPerSecond) {
        movesOut.adjust(bytesPerSecond);
        movesIn.adjust(bytesPerSecond);
    }

    public ReplicationQuota leader() {
        return leader;
    }

    public ReplicationQuota follower() {
        return follower;
    }

    /**
     * Takes the rates configured for this broker, or else the default of the cluster. Without either, there is no
     * limit.
     */
    public void configure(ClusterImage image, int brokerId) {
        leader.rate(rate(image, brokerId, ThrottledReplicas.LEADER_RATE_KEY));
        follower.rate(rate(image, brokerId, ThrottledReplicas.FOLLOWER_RATE_KEY));
    }

    private static long rate(ClusterImage image, int brokerId, String key) {
        String value = BrokerKeys.value(image, brokerId, key);
        return value == null ? ReplicationQuota.UNLIMITED : Long.parseLong(value);
    }
}
