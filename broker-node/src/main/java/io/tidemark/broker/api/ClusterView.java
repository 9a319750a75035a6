package io.tidemark.broker.api;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The cluster as the clients of one listener see it. Such a client can use a broker that is not fenced and has an
 * endpoint on this listener.
 *
 * @param self the broker that responds
 */
public record ClusterView(ClusterImage image, String listener, int self) {
    public static final int NO_BROKER = -1;

    /** Returns the brokers that are not fenced and have an endpoint on this listener, ordered by id. */
    public List<BrokerState> aliveBrokers() {
        List<BrokerState> alive = new ArrayList<>();
        for (BrokerState broker : image.brokers().values()) {
            if (usable(broker.id())) {
                alive.add(broker);
            }
        }
        alive.sort((a, b) -> Integer.compare(a.id(), b.id()));
        return alive;
    }

    boolean usable(int brokerId) {
        BrokerState broker = image.broker(brokerId);
        return broker != null && !broker.fenced() && broker.endpoint(listener) != null;
    }

    public Endpoint endpoint(BrokerState broker) {
        return broker.endpoint(listener);
    }

    /**
     * Returns the broker that clients should send changes of the cluster to, -1 if there is none. Every broker accepts
     * them, so this is the responding broker, or the first alive one if the responding broker is fenced.
     */
    public int controllerId() {
        if (usable(self)) {
            return self;
        }
        List<BrokerState> alive = aliveBrokers();
        return alive.isEmpty() ? NO_BROKER : alive.get(0).id();
    }

    /** Returns the leader, or -1 if there is none that these clients can use (R7.90, R7.91). */
    public int leader(PartitionState partition) {
        return usable(partition.leader()) ? partition.leader() : NO_BROKER;
    }

    /** Returns the reason why {@link #leader} is -1, or NONE if it is not (R7.91). */
    public Errors leaderError(PartitionState partition, boolean knowsListenerErrors) {
        if (leader(partition) != NO_BROKER) {
            return Errors.NONE;
        }
        BrokerState leader = image.broker(partition.leader());
        boolean onlyListenerMissing = leader != null && !leader.fenced();
        return onlyListenerMissing && knowsListenerErrors ? Errors.LISTENER_NOT_FOUND : Errors.LEADER_NOT_AVAILABLE;
    }

    /** Returns the replicas on brokers that are fenced, unregistered, or not on this listener (R7.91), and on offline disks. */
    public List<Integer> offlineReplicas(PartitionState partition) {
        List<Integer> offline = new ArrayList<>();
        for (int replica : partition.replicas()) {
            if (!usable(replica) || image.disks().isOffline(replica, partition.id())) {
                offline.add(replica);
            }
        }
        return offline;
    }
}
