package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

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
    /** The topic's {@code preferred.leader.racks}. */
    private final List<String> preferred;
    /** False if it has a move already, or no leader to copy from. */
    boolean movable;
    /** True while it stays where the controller has just placed it; see {@link NewPartitions}. */
    boolean isNew;
    /** True if its last move was cancelled lately because the target lacked room. */
    boolean failedForRoom;
    /** The directory for the new replica of its planned move; "" if the target has one plain directory. */
    String directory = "";

    PlannedPartition(TopicState topic, PartitionState state, List<String> preferred, Loads loads) {
        Loads.OfPartition known = loads.of(state.id());
        this.topic = topic;
        this.state = state;
        this.preferred = preferred;
        this.bytes = known.bytes;
        this.writeRate = loads.writeRate(known);
        this.servedRate = loads.servedRate(known);
        this.replicas = new Node[state.targetReplicas()];
        this.movable = !state.reassigning() && state.hasLeader();
    }

    /** True if a move that is not urgent may take it. */
    boolean isFree() {
        return !isNew && isAtRest();
    }

    /** True if the balancer may choose the order of its replicas now. */
    boolean isAtRest() {
        return movable
                && !state.placing().pinned()
                && !topic.hidden()
                && state.isr().size() == replicas.length;
    }

    /** Returns the place of the broker's rack among those that should lead (RK9). */
    int rank(Node node) {
        return RackSettings.rank(preferred, node.rack);
    }

    boolean prefersRacks() {
        return !preferred.isEmpty();
    }

    /** False if that move would take the last replica out of the rack that should lead. */
    boolean keepsLeadingRack(Node from, Node to) {
        return rank(to) <= rank(from)
                || Stream.of(replicas).anyMatch(other -> other != from && rank(other) <= rank(from));
    }

    /** False if that move would leave it in fewer racks than its commits need (RK4). */
    boolean keepsWantedRacks(Node from, Node to) {
        int wanted = state.racks().wanted();
        return wanted == 1 || namedRacks(from, to) >= Math.min(wanted, namedRacks(from, from));
    }

    private long namedRacks(Node from, Node to) {
        return Stream.of(replicas)
                .map(node -> node == from ? to.rack : node.rack)
                .filter(rack -> rack != null && !rack.isEmpty())
                .distinct()
                .count();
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
