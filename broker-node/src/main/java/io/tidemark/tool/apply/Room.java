package io.tidemark.tool.apply;

import io.tidemark.model.metadata.HeapLimit;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares a whole plan with the limits of the nodes' heaps. A trial run cannot do that, because it sees one request. */
final class Room {
    private final Map<HeapLimit, Long> needed = new EnumMap<>(HeapLimit.class);

    private Room() {}

    /** Returns a sentence for each limit that the plan would pass. */
    static List<String> refusals(Plan plan, ClusterState cluster) {
        Room sums = new Room();
        plan.steps()
                .forEach(step ->
                        sums.count(step, cluster.topics().get(step.subject().name())));
        Map<HeapLimit, Long> room = cluster.view().room();
        return sums.needed.entrySet().stream()
                .filter(sum -> sum.getValue() > room.getOrDefault(sum.getKey(), Long.MAX_VALUE))
                .map(sum -> sum.getKey().lacksRoom(sum.getValue(), room.get(sum.getKey())))
                .toList();
    }

    /** A number that the files leave to the cluster counts as 1. */
    private void count(Step step, ClusterState.Topic present) {
        int added = step.action() == Step.Action.ADD ? 1 : 0;
        switch (step) {
            case Step.CreateTopic(var _, var topic) -> {
                add(HeapLimit.TOPICS, 1);
                addPartitions(
                        Objects.requireNonNullElse(topic.partitions(), 1),
                        Objects.requireNonNullElse(topic.replicas(), 1));
                add(HeapLimit.SETTINGS, topic.settings().size() + 1L);
            }
            case Step.AddPartitions(var _, int from, int to) ->
                addPartitions(to - from, present.replicas().first());
            case Step.SetReplicas(var _, var from, int to) ->
                add(HeapLimit.REPLICAS, (long) present.partitions() * Math.max(0, to - from.last()));
            case Step.ChangeAcl _ -> add(HeapLimit.ACLS, added);
            case Step.ChangePassword _ -> add(HeapLimit.CREDENTIALS, 2L * added);
            case Step.SetQuota _ -> add(HeapLimit.QUOTAS, added);
            case Step.Configure _, Step.Mark _ -> add(HeapLimit.SETTINGS, added);
            default -> {}
        }
    }

    private void addPartitions(long partitions, int replicas) {
        add(HeapLimit.PARTITIONS, partitions);
        add(HeapLimit.REPLICAS, partitions * replicas);
    }

    private void add(HeapLimit limit, long count) {
        needed.merge(limit, count, Long::sum);
    }
}
