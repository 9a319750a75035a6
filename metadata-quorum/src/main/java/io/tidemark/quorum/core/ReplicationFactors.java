package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.core.PartitionChange.Assignment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes the replication factors of topics (R7.151). Surplus replicas leave at once. For missing ones this only stores the
 * number, and {@link ReplicaGrowth} adds them at the balancer's rate. Lives for one command.
 */
final class ReplicationFactors {
    private final ClusterImage image;
    private final OutOfService outOfService;
    private final List<PartitionChanged> changes = new ArrayList<>();

    /** The replicas that this command takes from each broker. */
    private final Map<Integer, Integer> dropped = new HashMap<>();

    private ReplicationFactors(ClusterImage image, OutOfService outOfService) {
        this.image = image;
        this.outOfService = outOfService;
    }

    static Decision decide(ClusterImage image, ApplyOrder.Replicas order, OutOfService outOfService, Cause cause) {
        ReplicationFactors factors = new ReplicationFactors(image, outOfService);
        Map<String, String> stored = new HashMap<>(image.configs(ConfigResource.REPLICAS));
        stored.keySet().removeIf(id -> image.anyTopic(TopicId.parse(id)) == null);
        for (Map.Entry<String, Integer> wish : new TreeMap<>(order.topics()).entrySet()) {
            TopicState topic = image.topic(wish.getKey());
            String problem = topic == null ? "it does not exist" : factors.change(topic, wish.getValue());
            if (problem != null) {
                return Decision.refused(
                        ErrorCode.INVALID_REQUEST,
                        "the topic " + wish.getKey() + " cannot get the replication factor " + wish.getValue() + ": "
                                + problem,
                        cause);
            }
            stored.put(topic.id().toString(), wish.getValue().toString());
        }
        if (order.trial()) {
            return Decision.of(List.of(), new QuorumReply.Done(), cause);
        }
        // The numbers are in the first part, so that no partition grows again before the last one.
        List<MetadataRecord> records = new ArrayList<>(FileSettings.changes(image, ConfigResource.REPLICAS, stored));
        List<PartitionChanged> first = EntryBound.USUAL.beside(records).first(factors.changes);
        records.addAll(first);
        return first.size() < factors.changes.size()
                ? Decision.firstPart(records, cause)
                : Decision.of(records, new QuorumReply.Done(), cause);
    }

    /** Returns why the topic cannot have that many replicas; null if it can. */
    private String change(TopicState topic, int wanted) {
        if (wanted < 1 || PartitionGrowth.INTERNAL.contains(topic.name())) {
            return wanted < 1 ? "a topic needs a replica" : "the brokers' files set that of an internal topic";
        }
        int possible = DefaultReplicas.allowed(image, wanted);
        for (PartitionState state : topic.partitions()) {
            String partition = topic.name() + "-" + state.id().partition();
            int present = state.targetReplicas();
            if (present < wanted && possible < wanted) {
                return "only " + possible + " brokers take replicas; add a broker";
            } else if (present > wanted || (present < wanted && state.placing().pinned())) {
                String problem = state.reassigning()
                        ? partition + " is being reassigned; repeat the command after that"
                        : resize(topic, state, Math.min(present, wanted));
                if (problem != null) {
                    return problem;
                }
            }
        }
        return null;
    }

    /** Keeps that many replicas, and leaves their placement to the controllers. */
    private String resize(TopicState topic, PartitionState state, int count) {
        List<Integer> kept = state.replicas();
        if (count < kept.size()) {
            if (!state.hasLeader() || state.isr().size() < count) {
                return topic.name() + "-" + state.id().partition() + " has only "
                        + state.isr().size() + " replicas in sync; bring back its brokers first";
            }
            kept = kept.stream().filter(best(state, count)::contains).toList();
            String unmet = RackChecks.ofLists(
                    image,
                    topic.name(),
                    state.id().partition(),
                    List.of(kept),
                    state.racks().configured());
            if (unmet != null) {
                return unmet;
            }
        }
        List<Integer> leaving = PartitionChange.without(state.replicas(), kept).stream()
                .sorted()
                .toList();
        leaving.forEach(broker -> dropped.merge(broker, 1, Integer::sum));
        List<Integer> all = new ArrayList<>(kept);
        all.addAll(leaving);
        Assignment assignment = new Assignment(all, List.of(), leaving);
        new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                .placing(PlacementChoice.FREE)
                .assignment(assignment, assignment.minIsr(image, state), image)
                .build()
                .ifPresent(changes::add);
        return null;
    }

    /** Chooses the leader, and then members of the ISR in as many racks as possible, on the brokers with the fewest replicas. */
    private List<Integer> best(PartitionState state, int count) {
        List<Integer> chosen = new ArrayList<>(List.of(state.leader()));
        while (chosen.size() < count) {
            chosen.add(PartitionChange.without(state.isr(), chosen).stream()
                    .min(Comparator.<Integer>comparingLong(
                                    broker -> image.racks().inRackOf(broker, chosen))
                            .thenComparingInt(
                                    broker -> image.shares().of(broker).replicas() - dropped.getOrDefault(broker, 0))
                            .thenComparingInt(broker -> broker))
                    .orElseThrow());
        }
        return chosen;
    }
}
