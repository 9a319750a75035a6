package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.RackRule;
import java.util.HashSet;
import java.util.List;

/**
 * Checks replica lists that a client has chosen, and creates the first state of a partition with such a list (R7.80,
 * R7.81).
 */
final class ReplicaLists {
    private ReplicaLists() {}

    /**
     * Returns what is wrong with the lists themselves, or null. Lists must not be empty, must have the same length, and
     * must not name a broker twice.
     */
    static Problem problem(List<List<Integer>> lists) {
        for (List<Integer> replicas : lists) {
            if (replicas.isEmpty()) {
                return invalid("a partition has no replicas");
            }
            if (new HashSet<>(replicas).size() != replicas.size()) {
                return invalid("a replica occurs twice in " + replicas);
            }
            if (replicas.size() != lists.get(0).size()) {
                return invalid("all partitions must have the same number of replicas");
            }
        }
        return null;
    }

    /**
     * Returns what is wrong with the lists in this cluster, or null. All brokers must be registered, and every list
     * needs an active one that can lead.
     */
    private static Problem problem(ClusterImage image, List<List<Integer>> lists) {
        for (List<Integer> replicas : lists) {
            for (int replica : replicas) {
                if (image.broker(replica) == null) {
                    return invalid("broker " + replica + " is not registered");
                } else if (image.disks().isCordoned(replica)) {
                    return cordoned(replica);
                }
            }
            if (replicas.stream().noneMatch(replica -> PartitionMoves.active(image, replica))) {
                return invalid("all brokers of " + replicas + " are fenced or shutting down");
            }
        }
        return null;
    }

    /** Also checks the racks of the lists, which are for the partitions of a topic from number {@code first} on. */
    static Problem problem(ClusterImage image, List<List<Integer>> lists, String topic, int first, TopicWishes wishes) {
        Problem problem = problem(image, lists);
        String unmet = problem == null ? RackChecks.ofLists(image, topic, first, lists, wishes.racks()) : null;
        return unmet == null ? problem : invalid(unmet);
    }

    /** The active replicas are the ISR, and the first of them is the leader. At least one must be active. */
    static PartitionState firstState(
            ClusterImage image, PartitionId id, List<Integer> replicas, boolean byClient, TopicWishes wishes) {
        List<Integer> isr = replicas.stream()
                .filter(replica -> PartitionMoves.active(image, replica))
                .toList();
        PartitionState first = PartitionState.created(id, replicas, isr, isr.get(0))
                .withPlacing(byClient ? PlacementChoice.PINNED : PlacementChoice.FREE);
        return first.withFirstElr(
                wishes.minIsr(), image.level(), RackRule.NONE.derived(wishes.racks(), first, image.racks()));
    }

    static Problem cordoned(int broker) {
        return invalid("all log directories of broker " + broker + " are cordoned; change its cordoned.log.dirs");
    }

    static Problem invalid(String message) {
        return new Problem(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }
}
