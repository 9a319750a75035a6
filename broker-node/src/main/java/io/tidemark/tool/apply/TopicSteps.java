package io.tidemark.tool.apply;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.model.metadata.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the definition of one topic with the cluster. */
final class TopicSteps {
    private TopicSteps() {}

    /** @param plan receives the refusals and the notes */
    static List<Step> of(Subject subject, Definitions.Topic wanted, ClusterState cluster, Plan plan) {
        ClusterState.Topic present = cluster.topics().get(wanted.name());
        if (present == null) {
            return List.of(new Step.CreateTopic(subject, wanted));
        }
        List<Step> steps = new ArrayList<>();
        if (wanted.partitions() != null && wanted.partitions() < present.partitions()) {
            plan.refusals()
                    .add(wanted.place() + ": the " + subject + " has " + present.partitions()
                            + " partitions, and cannot get fewer; write " + present.partitions()
                            + ", or define a new topic");
        } else if (wanted.partitions() != null && wanted.partitions() > present.partitions()) {
            steps.add(new Step.AddPartitions(subject, present.partitions(), wanted.partitions()));
        }
        Integer growing = cluster.view().growing().get(wanted.name());
        if (growing != null && growing.equals(wanted.replicas())) {
            plan.notes().add("the " + subject + " is still growing to " + growing + " replicas");
        } else if (wanted.replicas() != null
                && (growing != null || !present.replicas().equals(Set.of(wanted.replicas())))) {
            steps.add(new Step.SetReplicas(subject, present.replicas(), wanted.replicas()));
            Integer minIsr = Ints.tryParse(wanted.settings().getOrDefault(ClusterImage.MIN_ISR_KEY, "1"));
            if (minIsr != null
                    && Math.min(minIsr, wanted.replicas()) > present.replicas().first()) {
                plan.notes()
                        .add("writes with acks=all to the " + subject + " wait until " + minIsr
                                + " replicas are in sync; to avoid that, raise " + ClusterImage.MIN_ISR_KEY + " later");
            }
        }
        Map<String, String> compared = Maps.filterKeys(
                present.settings(),
                key -> wanted.settings().containsKey(key) || !isSetByOthers(key, wanted.settings()));
        steps.addAll(SettingValues.steps(subject, compared, wanted.settings()));
        return steps;
    }

    /** True for the throttles of a tool that moves replicas, and for the values that the protection of a topic pins. */
    private static boolean isSetByOthers(String key, Map<String, String> wanted) {
        return isThrottle(key) || (Protection.isIn(wanted) && Protection.PINNED.contains(key));
    }

    static boolean isThrottle(String key) {
        return key.matches("(leader|follower)\\.replication\\.throttled\\..*");
    }
}
