package io.tidemark.model.metadata;

import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * Counts the replicas and the preferred leaders of each broker, so that placing a partition does not go through all the
 * others. It counts as the balancer does: without deleted topics, and as if all reassignments had ended. Immutable.
 */
public final class BrokerShares {
    static final BrokerShares EMPTY = new BrokerShares(PersistentHashMap.empty());

    public record Share(int replicas, int leaders) {}

    private static final Share NONE = new Share(0, 0);

    private final ImMap<Integer, Share> shares;

    private BrokerShares(ImMap<Integer, Share> shares) {
        this.shares = shares;
    }

    public Share of(int broker) {
        return shares.getOrElse(broker, NONE);
    }

    /** @param before null for a new partition */
    BrokerShares changed(PartitionState before, PartitionState after) {
        if (before == null) {
            return count(after, 1);
        }
        return before.replicas().equals(after.replicas()) && before.removing().equals(after.removing())
                ? this
                : count(before, -1).count(after, 1);
    }

    /** @param sign 1 to add the partitions of the topic, -1 to take them away */
    BrokerShares count(TopicState topic, int sign) {
        BrokerShares counted = this;
        if (!topic.deleted()) {
            for (PartitionState partition : topic.partitions()) {
                counted = counted.count(partition, sign);
            }
        }
        return counted;
    }

    private BrokerShares count(PartitionState partition, int sign) {
        ImMap<Integer, Share> counted = shares;
        int leads = sign;
        for (Integer broker : partition.replicas()) {
            if (!partition.removing().contains(broker)) {
                Share old = of(broker);
                Share share = new Share(old.replicas() + sign, old.leaders() + leads);
                counted = share.equals(NONE) ? counted.without(broker) : counted.assoc(broker, share);
                leads = 0;
            }
        }
        return new BrokerShares(counted);
    }
}
