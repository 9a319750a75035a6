package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.RackText;
import io.tidemark.model.metadata.Racks;
import io.tidemark.model.metadata.TopicState;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Refuses the settings, assignments and targets that the racks of the replicas cannot meet (RK4). Such a partition would
 * never commit a record. Each method returns null if there is no problem.
 */
final class RackChecks {
    private RackChecks() {}

    /**
     * Checks the new settings of a topic or of the cluster. A lower {@code min.insync.racks} is always accepted.
     *
     * @param earlier the records that the same request has caused so far, which the image lacks
     */
    static Problem ofChange(
            ClusterImage image,
            ConfigResource resource,
            Map<String, String> before,
            Map<String, String> after,
            List<MetadataRecord> earlier) {
        Problem problem = ofValues(image, before, after);
        if (problem != null) {
            return problem;
        } else if (!Objects.equals(before.get(RackSettings.MIN), after.get(RackSettings.MIN))
                && crosses(resource, earlier)) {
            return invalid("change " + RackSettings.MIN + " of the cluster and of topics in separate requests");
        } else if (resource.equals(ConfigResource.CLUSTER_DEFAULT)) {
            int value = RackSettings.min(after.get(RackSettings.MIN));
            return value > RackSettings.min(before.get(RackSettings.MIN)) ? invalid(ofDefault(image, value)) : null;
        } else if (resource.type() != ConfigResource.Type.TOPIC) {
            return null;
        }
        TopicState topic = image.topic(resource.name());
        int value = min(image, after);
        String unmet = value > min(image, before) ? ofTopic(image, topic, value) : null;
        String preferred = after.get(RackSettings.PREFERRED);
        if (unmet == null && !Objects.equals(preferred, before.get(RackSettings.PREFERRED))) {
            unmet = ofPreferred(image, topic, RackSettings.preferredIn(image, preferred));
        }
        return invalid(unmet);
    }

    /** True if the request has changed the key for a resource of the other type, so that the image cannot tell the result. */
    private static boolean crosses(ConfigResource resource, List<MetadataRecord> earlier) {
        return earlier.stream()
                .anyMatch(record -> record instanceof MetadataRecord.ConfigSet set
                        && set.key().equals(RackSettings.MIN)
                        && set.resource().type() != resource.type());
    }

    /** Checks the values that differ: a preferred rack must have a broker. */
    static Problem ofValues(ClusterImage image, Map<String, String> before, Map<String, String> after) {
        List<String> set = RackSettings.KEYS.stream()
                .filter(key -> after.get(key) != null && !after.get(key).equals(before.get(key)))
                .toList();
        if (set.isEmpty()) {
            return null;
        }
        Set<String> known = image.racks().names();
        return RackSettings.preferredIn(image, after.get(RackSettings.PREFERRED)).stream()
                .filter(rack -> set.contains(RackSettings.PREFERRED) && !known.contains(rack))
                .findFirst()
                .map(rack -> invalid(RackSettings.PREFERRED + " names the rack " + rack + ", which has no broker; the"
                        + " brokers are in " + RackText.names(List.copyOf(known))))
                .orElse(null);
    }

    /** Returns the {@code min.insync.racks} of a topic with these settings of its own. */
    private static int min(ClusterImage image, Map<String, String> own) {
        String value = own.get(RackSettings.MIN);
        return value != null
                ? RackSettings.min(TopicConfigRules.stored(RackSettings.MIN, value))
                : RackSettings.min(image, "");
    }

    /** Names the first partition that follows the cluster's default and cannot meet that value. */
    static String ofDefault(ClusterImage image, int value) {
        return image.topics().values().stream()
                .filter(topic ->
                        !image.configs(ConfigResource.topic(topic.name())).containsKey(RackSettings.MIN))
                .sorted(Comparator.comparing(TopicState::name))
                .map(topic -> ofTopic(image, topic, value))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static String ofTopic(ClusterImage image, TopicState topic, int value) {
        List<List<Integer>> targets =
                topic.partitions().stream().map(PartitionState::target).toList();
        String unmet = ofLists(image, topic.name(), 0, targets, value);
        // Until a reassignment has finished, its former replicas must commit, and a cancellation returns to them.
        for (PartitionState state : topic.partitions()) {
            List<Integer> former = PartitionChange.without(state.replicas(), state.adding());
            int wanted = Math.min(value, state.targetReplicas());
            if (unmet == null && wanted > 1 && racksOf(image, former).size() < wanted) {
                unmet = RackSettings.MIN + "=" + value + " cannot be met by " + topic.name() + "-"
                        + state.id().partition() + " yet; wait until its reassignment has finished";
            }
        }
        return unmet;
    }

    /** Names the first of these lists of replicas that is in too few racks. They begin at partition {@code first}. */
    static String ofLists(ClusterImage image, String topic, int first, List<List<Integer>> lists, int value) {
        for (int i = 0; value > 1 && i < lists.size(); i++) {
            List<Integer> replicas = lists.get(i);
            List<String> racks = racksOf(image, replicas);
            int wanted = Math.min(value, replicas.size());
            if (wanted > 1 && racks.size() < wanted) {
                return RackSettings.MIN + "=" + value + " cannot be met by " + topic + "-" + (first + i)
                        + ": its replicas " + replicas + " are in " + RackText.names(racks) + "; give it replicas in "
                        + wanted + " racks, or lower the value";
            }
        }
        return null;
    }

    /** A pinned partition keeps its order, so the setting asks nothing of it. */
    private static String ofPreferred(ClusterImage image, TopicState topic, List<String> preferred) {
        return topic.partitions().stream()
                .filter(state -> !preferred.isEmpty()
                        && !state.placing().pinned()
                        && Collections.disjoint(racksOf(image, state.target()), preferred))
                .findFirst()
                .map(state -> RackSettings.PREFERRED + " cannot be met by " + topic.name() + "-"
                        + state.id().partition() + ": none of its replicas " + state.target() + " is in "
                        + String.join(" or ", preferred) + "; reassign it, or name a further rack")
                .orElse(null);
    }

    /** True if the partition is in as many of its wanted racks with these replicas as with its present target. */
    static boolean keepsRacks(ClusterImage image, PartitionState state, List<Integer> replicas) {
        RackRule rule = state.racks();
        return !rule.applies()
                || replicas.stream()
                                .map(replica -> rule.configured() == RackRule.UNSET
                                        ? image.racks().counted(replica)
                                        : image.racks().named(replica))
                                .filter(rack -> !rack.isEmpty())
                                .distinct()
                                .count()
                        >= Math.min(rule.wanted(), rule.span(state.target()));
    }

    /** Names the first partition that has its racks only because one of them has two spellings (RK12). */
    static String ofSpellings(ClusterImage image) {
        for (TopicState topic : image.topics().values()) {
            for (PartitionState state : topic.partitions()) {
                RackRule rule = state.racks();
                List<String> racks = rule.applies() ? rule.racksOf(state.target()) : List.of();
                if (racks.stream().map(Racks::plain).distinct().count() < Math.min(rule.wanted(), racks.size())) {
                    return topic.name() + "-" + state.id().partition() + " could not meet its " + RackSettings.MIN
                            + ", because its racks " + RackText.names(racks)
                            + " differ only in letter case or blanks; correct"
                            + " broker.rack and reassign it, or lower the value";
                }
            }
        }
        return null;
    }

    private static List<String> racksOf(ClusterImage image, List<Integer> replicas) {
        return replicas.stream()
                .map(image.racks()::named)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    private static Problem invalid(String message) {
        return message == null ? null : new Problem(ErrorCode.INVALID_CONFIG, message);
    }
}
