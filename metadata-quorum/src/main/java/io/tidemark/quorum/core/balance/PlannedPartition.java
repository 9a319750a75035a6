package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.Objects;

/**
 * One partition in the balancer's {@link Layout}: its size, its rates in bytes per second, and the brokers that will
 * have its replicas once its move has ended. Lives for one pass.
 */
final class PlannedPartition {
    final TopicState topic;
    final PartitionState state;
    final long bytes;
    final double writeRate;
    final double servedRate;
    /** Once its move has ended; the preferred leader first. */
    final Node[] replicas;
    /** False if it has a move already, or no leader to copy from. */
    boolean movable;
    /** True while it stays where the controller has just placed it; see {@link NewPartitions}. */
    boolean isNew;
    /** True if its last move was cancelled lately because the target lacked room. */
    boolean failedForRoom;
    /** The directory for the new replica of its planned move; "" if the target has one plain directory. */
    String directory = "";

    PlannedPartition(TopicState topic, PartitionState state, Loads loads) {
        Loads.OfPartition known = loads.of(state.id());
        this.topic = topic;
        this.state = state;
        this.bytes = known.bytes;
        this.writeRate = loads.writeRate(known);
        this.servedRate = loads.servedRate(known);
        this.replicas = new Node[state.targetReplicas()];
        this.movable = !state.reassigning() && state.hasLeader();
    }

    /** True if a move that is not urgent may take it. */
    boolean isFree() {
        return movable
                && !isNew
                && !state.placing().pinned()
                && !topic.hidden()
                && state.isr().size() == replicas.length;
    }

    /** Returns the broker's index in {@link #replicas}; -1 if it has no replica. */
    int placeOf(Node node) {
        for (int i = 0; i < replicas.length; i++) {
            if (replicas[i] == node) {
                return i;
            }
        }
        return -1;
    }

    int replicasIn(String rack) {
        int count = 0;
        for (Node replica : replicas) {
            count += Objects.equals(replica.rack, rack) ? 1 : 0;
        }
        return count;
    }

    /** True if its replicas are spread at least as evenly after such a move. */
    boolean keepsSpread(String from, String to) {
        return Objects.equals(from, to) || replicasIn(to) < replicasIn(from);
    }
}
