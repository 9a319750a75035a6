package io.tidemark.model.metadata;

import com.google.common.collect.Maps;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides a cluster's one default of each topic setting, although its brokers can differ (W13). Backups, restores,
 * mirrors and manifests give these values to topics, so the setting of a single broker must never shorten a retention.
 * All maps have the keys of topics.
 *
 * @param standard the values that apply if nothing is set; has every key
 * @param shared the values that requests have set for all brokers
 * @param files the values that the file of each broker sets; lacks the brokers whose files are unknown
 * @param own the values that requests have set for each single broker; has every broker
 */
public record ClusterDefaults(
        Map<String, String> standard,
        Map<String, String> shared,
        Map<Integer, Map<String, String>> files,
        Map<Integer, Map<String, String>> own) {
    private static final String POLICY = "cleanup.policy";

    /** The times and sizes by which retention and compaction delete. */
    private static final Set<String> LIMITS = Set.of(
            "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms");

    /** True if a topic can lose records through this setting. */
    public static boolean canDelete(String key, String value) {
        return key.equals("unclean.leader.election.enable")
                ? Boolean.parseBoolean(value)
                : key.equals(POLICY)
                        ? !value.isEmpty()
                        : LIMITS.contains(key) && kept(key, value) < (double) Long.MAX_VALUE;
    }

    /** True if retention or compaction deletes less with the first value than with the second. */
    public static boolean keepsMore(String key, String value, String other) {
        return kept(key, value) > kept(key, other);
    }

    /** Ranks the values of a key. Those of a key that deletes nothing are all equal. */
    private static double kept(String key, String value) {
        if (key.equals(POLICY)) {
            return value.contains("delete") ? 0 : 1;
        }
        return LIMITS.contains(key) ? SafestValue.rank(key, value) : 0;
    }

    /** Returns the cluster's value of each key. */
    public Map<String, String> values() {
        return Maps.toMap(new TreeSet<>(standard.keySet()), this::value);
    }

    /** Returns the values for which one broker cannot be asked, because brokers have settings of their own. */
    public Map<String, String> corrections() {
        return Maps.filterEntries(
                values(),
                one -> own.values().stream().anyMatch(set -> set.containsKey(one.getKey()))
                        || isUnequal(one.getKey(), one.getValue()));
    }

    /** Returns the keys of which some broker applies another value than the cluster's. */
    public Set<String> unequal() {
        return Maps.filterEntries(values(), one -> isUnequal(one.getKey(), one.getValue()))
                .keySet();
    }

    private boolean isUnequal(String key, String value) {
        return !byBroker(key).values().stream().allMatch(value::equals);
    }

    /** True if a request or a file has set this key for some broker. */
    public boolean isSet(String key) {
        return shared.containsKey(key)
                || Stream.concat(files.values().stream(), own.values().stream()).anyMatch(set -> set.containsKey(key));
    }

    /** Returns the value that each broker applies, in the order of their ids. */
    public Map<Integer, String> byBroker(String key) {
        String common = common(key);
        return new TreeMap<>(Maps.transformEntries(own, (id, set) -> {
            boolean ofFile = !shared.containsKey(key) && files.containsKey(id);
            return set.getOrDefault(key, ofFile ? inFile(id, key) : common);
        }));
    }

    /** Returns these defaults as they are once requests have set further values for all brokers. */
    public ClusterDefaults withShared(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(shared);
        all.putAll(more);
        return new ClusterDefaults(standard, all, files, own);
    }

    /** Returns these defaults as they would be if no request had set any. */
    public ClusterDefaults ofFiles() {
        return new ClusterDefaults(standard, Map.of(), files, Map.of());
    }

    /** The settings of single brokers count only if they make every broker keep more. */
    private String value(String key) {
        String common = common(key);
        return byBroker(key).values().stream()
                .min(Comparator.comparingDouble(value -> kept(key, value)))
                .filter(least -> keepsMore(key, least, common))
                .orElse(common);
    }

    /**
     * Returns the shared value, or that of the files. If these differ, the longest limit wins. For other keys the most
     * frequent value wins, then the standard one, and then that of the lowest id.
     */
    private String common(String key) {
        if (shared.containsKey(key)) {
            return shared.get(key);
        }
        List<String> all =
                files.keySet().stream().sorted().map(id -> inFile(id, key)).toList();
        return all.stream()
                .max(Comparator.<String>comparingDouble(value -> LIMITS.contains(key) ? kept(key, value) : 0)
                        .thenComparingInt(value -> Collections.frequency(all, value))
                        .thenComparing(value -> value.equals(standard.get(key)))
                        .thenComparingInt(value -> -all.indexOf(value)))
                .orElse(standard.get(key));
    }

    private String inFile(int broker, String key) {
        return files.get(broker).getOrDefault(key, standard.get(key));
    }
}
