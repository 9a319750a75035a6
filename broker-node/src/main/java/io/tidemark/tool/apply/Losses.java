package io.tidemark.tool.apply;

import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.primitives.Longs;
import io.tidemark.common.defaults.RecordLoss;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.apply.Plan.Erosion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Finds the steps of a plan that can lose records, by the settings that apply to each topic before and after it. */
final class Losses {
    private static final String POLICY = "cleanup.policy";
    private static final String TIME = "retention.ms";
    private static final String BYTES = "retention.bytes";

    private final Plan plan;
    private final ClusterState cluster;

    /** The steps that change defaults, by the key that topics have for them. */
    private final Map<String, Step.Configure> ofDefaults = new TreeMap<>();

    private final Table<String, String, Step.Configure> ofTopics = TreeBasedTable.create();
    private final ClusterDefaults planned;

    /** The defaults of the cluster, and those of each broker that applies others to the partitions that it leads. */
    private final Set<Values> defaults = new LinkedHashSet<>();

    /** The settings that apply before and after the plan. */
    private record Values(Map<String, String> before, Map<String, String> after) {
        Values with(Map<String, String> ownBefore, Map<String, String> ownAfter) {
            return new Values(over(before, ownBefore), over(after, ownAfter));
        }

        boolean gains(String policy) {
            return after.get(POLICY).contains(policy) && !before.get(POLICY).contains(policy);
        }

        /** @param timeIsNew true if nobody had set a time, so that records which a group has not read stayed beyond it */
        boolean deletes(String key, boolean timeIsNew) {
            return switch (key) {
                case POLICY ->
                    gains("compact") || (gains("delete") && (limit(after, TIME) >= 0 || limit(after, BYTES) >= 0));
                case TIME, BYTES ->
                    limit(after, key) >= 0
                            && (limit(before, key) < 0
                                    || limit(after, key) < limit(before, key)
                                    || (key.equals(TIME) && timeIsNew));
                default -> false;
            };
        }

        boolean isRisky(String key) {
            return !RecordLoss.RETENTION.contains(key)
                    && !SettingValues.same(key, before.get(key), after.get(key))
                    && RecordLoss.isPossible(key, after.get(key), before);
        }
    }

    Losses(Plan plan, ClusterState cluster) {
        this.plan = plan;
        this.cluster = cluster;
        for (Step.Configure step : plan.all(Step.Configure.class)) {
            if (step.subject().kind() == Kind.TOPIC) {
                ofTopics.put(step.subject().name(), step.key(), step);
            } else if (step.subject().kind() == Kind.DEFAULT) {
                ofDefaults.put(Objects.requireNonNullElse(BrokerDefaults.topicKey(step.key()), step.key()), step);
            }
        }
        ClusterDefaults now = cluster.topicDefaults();
        planned = new ClusterDefaults(now.standard(), changed(now.shared(), ofDefaults), now.files(), now.own());
        // The keys that only Tidemark has are equal for brokers and topics.
        Map<String, String> others = Maps.filterValues(cluster.defaults(), Objects::nonNull);
        Values shared = new Values(others, changed(others, ofDefaults)).with(now.values(), planned.values());
        defaults.add(shared);
        now.own().keySet().forEach(broker -> defaults.add(shared.with(at(now, broker), at(planned, broker))));
    }

    private static Map<String, String> at(ClusterDefaults all, int broker) {
        return Maps.toMap(all.standard().keySet(), key -> all.byBroker(key).get(broker));
    }

    void find() {
        Map<String, ClusterState.Topic> staying = new TreeMap<>(cluster.topics());
        for (Step step : plan.steps()) {
            if (step instanceof Step.DeleteTopic) {
                plan.losses().put(step, List.of(Erosion.ofAll(step.subject().name())));
                requireUndo(step.subject(), staying.remove(step.subject().name()));
            } else if (step instanceof Step.SetReplicas change
                    && change.to() < change.from().last()) {
                plan.losses().put(step, List.of());
            }
        }
        staying.forEach((name, topic) -> {
            if (!ofDefaults.isEmpty() || ofTopics.containsRow(name)) {
                findFor(name, topic.settings(), ofTopics.row(name));
            }
        });
        if (!cluster.view().seesEverything() && !ofDefaults.isEmpty()) {
            findFor(null, Map.of(), Map.of());
            plan.notes()
                    .add(
                            "the defaults also apply to any topic that this user may not describe; its records are not counted");
        }
    }

    /** The defaults change before a topic is pruned. */
    private void requireUndo(Subject subject, ClusterState.Topic topic) {
        Step.Configure step = ofDefaults.get(Deletion.RETENTION);
        if (step != null
                && !topic.settings().containsKey(Deletion.RETENTION)
                && (step.to() == null || SettingValues.same(step.key(), step.to(), "0"))) {
            plan.refusals()
                    .add("--prune cannot delete the " + subject + " in a plan that may end undo; change "
                            + Deletion.RETENTION + " in another apply");
        }
    }

    /** @param topic null stands for those that the user cannot see */
    private void findFor(String topic, Map<String, String> ownBefore, Map<String, Step.Configure> own) {
        Map<String, String> ownAfter = changed(ownBefore, own);
        List<Values> all = defaults.stream()
                .map(values -> values.with(ownBefore, ownAfter))
                .toList();
        boolean timeIsNew = !ownBefore.containsKey(TIME)
                && !cluster.topicDefaults().isSet(TIME)
                && (ownAfter.containsKey(TIME) || planned.isSet(TIME));
        boolean counted = topic == null;
        Map<String, Step.Configure> steps =
                new TreeMap<>(Maps.filterKeys(ofDefaults, key -> !ownAfter.containsKey(key)));
        steps.putAll(own);
        for (Map.Entry<String, Step.Configure> change : steps.entrySet()) {
            boolean deletes = all.stream().anyMatch(values -> values.deletes(change.getKey(), timeIsNew));
            if (deletes || all.stream().anyMatch(values -> values.isRisky(change.getKey()))) {
                List<Erosion> erosions = plan.losses().computeIfAbsent(change.getValue(), _ -> new ArrayList<>());
                if (deletes && !counted) {
                    erosions.add(new Erosion(
                            topic,
                            all.stream().anyMatch(values -> values.gains("compact")),
                            least(all, TIME),
                            least(all, BYTES),
                            Tiering.isIn(ownBefore)));
                    counted = true;
                }
            }
        }
    }

    private static long least(List<Values> all, String key) {
        return all.stream()
                .mapToLong(values -> limit(values.after, key))
                .filter(limit -> limit >= 0)
                .min()
                .orElse(-1);
    }

    /** Returns -1 if retention deletes nothing by this key. The cluster refuses a value that is no number. */
    private static long limit(Map<String, String> settings, String key) {
        Long value = Longs.tryParse(settings.get(key).strip().replaceFirst("^\\+", ""));
        return value != null && value < Long.MAX_VALUE && settings.get(POLICY).contains("delete") ? value : -1;
    }

    private static Map<String, String> changed(Map<String, String> values, Map<String, Step.Configure> steps) {
        Map<String, String> after = new HashMap<>(values);
        steps.forEach((key, step) -> after.compute(key, (_, _) -> step.to()));
        return after;
    }

    private static Map<String, String> over(Map<String, String> below, Map<String, String> above) {
        Map<String, String> all = new HashMap<>(below);
        all.putAll(above);
        return all;
    }
}
