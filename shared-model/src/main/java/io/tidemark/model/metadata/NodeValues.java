package io.tidemark.model.metadata;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values that the files of the nodes of one role set, as the metadata has them (R7.130). Brokers register theirs, and
 * controllers report theirs, so every node comes to the same result whichever nodes run.
 *
 * @param role "broker" or "controller"
 * @param files the values of each node by its id, under the keys of topics where topics have one
 */
public record NodeValues(String role, SortedMap<Integer, Map<String, String>> files) {
    /** Has no files while that of one broker is unknown, because that one might keep more. */
    static NodeValues ofBrokers(ClusterImage image) {
        SortedMap<Integer, Map<String, String>> files = new TreeMap<>();
        if (image.level() >= MetadataLevel.NODE_FILES
                && image.brokers().values().stream()
                        .allMatch(broker -> broker.fileDefaults().known())) {
            image.brokers()
                    .forEach((id, broker) -> files.put(id, broker.fileDefaults().values()));
        }
        return new NodeValues("broker", files);
    }

    /** Lacks the controllers that have not reported yet. */
    public static NodeValues ofControllers(ClusterImage image) {
        SortedMap<Integer, Map<String, String>> files = new TreeMap<>();
        image.configs(ConfigResource.CONTROLLERS).keySet().stream()
                .map(Integer::valueOf)
                .forEach(id -> files.put(id, image.configs(ConfigResource.file(id))));
        return new NodeValues("controller", files);
    }

    /** Returns these files with one key alone, whose value is that of {@code stored}. */
    public NodeValues only(String key, String stored) {
        return new NodeValues(
                role,
                Maps.transformValues(
                        files, file -> file.containsKey(stored) ? Map.of(key, file.get(stored)) : Map.of()));
    }

    /** Returns the keys that some file sets, in alphabetical order. */
    public SortedSet<String> keys() {
        SortedSet<String> keys = new TreeSet<>();
        files.values().forEach(values -> keys.addAll(values.keySet()));
        return keys;
    }

    /** Returns the value of each file, with null for one that lacks the key. Empty if all lack it. */
    public List<String> votes(String key) {
        List<String> values = files.values().stream().map(file -> file.get(key)).toList();
        return values.stream().allMatch(Objects::isNull) ? List.of() : values;
    }

    /** Returns the value that applies on all these nodes; null if the key counts as unset. */
    public String value(String key) {
        List<String> votes = votes(key);
        return votes.isEmpty() ? null : SafestValue.of(key, votes);
    }

    /** True if the files differ in that key. */
    public boolean disagree(String key) {
        return votes(key).stream().distinct().count() > 1;
    }
}
