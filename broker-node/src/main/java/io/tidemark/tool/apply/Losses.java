package io.tidemark.tool.apply;

import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.primitives.Longs;
import io.tidemark.common.defaults.RecordLoss;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.apply.Plan.Erosion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final Map<String, String> defaultsBefore;
    private final Map<String, String> defaultsAfter;
    private final ClusterDefaults planned;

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
        defaultsBefore = over(others, now.values());
        defaultsAfter = over(changed(others, ofDefaults), planned.values());
    }

    void find() {
        for (Step step : plan.steps()) {
            if (step instanceof Step.DeleteTopic) {
                plan.losses().put(step, List.of(Erosion.ofAll(step.subject().name())));
            } else if (step instanceof Step.SetReplicas change
                    && change.to() < change.from().last()) {
                plan.losses().put(step, List.of());
            }
        }
        new TreeMap<>(cluster.topics()).forEach((name, topic) -> {
            if (!ofDefaults.isEmpty() || ofTopics.containsRow(name)) {
                findFor(name, topic.settings());
            }
        });
    }

    private void findFor(String topic, Map<String, String> ownBefore) {
        Map<String, Step.Configure> own = ofTopics.row(topic);
        Map<String, String> ownAfter = changed(ownBefore, own);
        Map<String, String> before = over(defaultsBefore, ownBefore);
        Map<String, String> after = over(defaultsAfter, ownAfter);
        // While nobody sets a time, records that a group has not read stay beyond it.
        boolean timeIsNew = !ownBefore.containsKey(TIME)
                && !cluster.topicDefaults().isSet(TIME)
                && (ownAfter.containsKey(TIME) || planned.isSet(TIME));
        boolean counted = false;
        Map<String, Step.Configure> steps =
                new TreeMap<>(Maps.filterKeys(ofDefaults, key -> !ownAfter.containsKey(key)));
        steps.putAll(own);
        for (Map.Entry<String, Step.Configure> change : steps.entrySet()) {
            String key = change.getKey();
            boolean deletes = switch (key) {
                case POLICY ->
                    gains("compact", before, after)
                            || (gains("delete", before, after)
                                    && (limit(after, TIME) >= 0 || limit(after, BYTES) >= 0));
                case TIME, BYTES ->
                    limit(after, key) >= 0
                            && (limit(before, key) < 0
                                    || limit(after, key) < limit(before, key)
                                    || (key.equals(TIME) && timeIsNew));
                default -> false;
            };
            if (deletes || isRisky(key, before, after)) {
                List<Erosion> erosions = plan.losses().computeIfAbsent(change.getValue(), _ -> new ArrayList<>());
                if (deletes && !counted) {
                    erosions.add(new Erosion(
                            topic,
                            gains("compact", before, after),
                            limit(after, TIME),
                            limit(after, BYTES),
                            Tiering.isIn(ownBefore)));
                    counted = true;
                }
            }
        }
    }

    private static boolean isRisky(String key, Map<String, String> before, Map<String, String> after) {
        return !RecordLoss.RETENTION.contains(key)
                && !SettingValues.same(key, before.get(key), after.get(key))
                && RecordLoss.isPossible(key, after.get(key), before);
    }

    private static boolean gains(String policy, Map<String, String> before, Map<String, String> after) {
        return after.get(POLICY).contains(policy) && !before.get(POLICY).contains(policy);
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
