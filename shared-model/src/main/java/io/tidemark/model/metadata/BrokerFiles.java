package io.tidemark.model.metadata;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The values that replace those of each broker's own file, because the files disagree on a key with which records can be lost
 * (R7.131). Usually there are none.
 *
 * @param safest the value that applies, for each such key; empty if the key counts as unset
 */
public record BrokerFiles(NodeValues all, Map<String, Optional<String>> safest) {
    static BrokerFiles of(ClusterImage image) {
        NodeValues all = NodeValues.ofBrokers(image);
        Set<String> disputed = Sets.filter(all.keys(), key -> SafestValue.keys().contains(key) && all.disagree(key));
        return new BrokerFiles(all, Maps.toMap(disputed, key -> Optional.ofNullable(all.value(key))));
    }

    /** Returns the value that a broker applies in place of its file's; null if its file stands. */
    public String instead(int brokerId, String key) {
        Optional<String> value = safest.get(key);
        if (value == null) {
            return null;
        }
        boolean inOwnFile = all.files().getOrDefault(brokerId, Map.of()).containsKey(key);
        return value.orElse(inOwnFile ? SafestValue.standard(key) : null);
    }

    /** Returns the number that applies in place of {@code own}, which is {@code unset} if the key counts as unset. */
    public int number(String key, int own, int unset) {
        Optional<String> value = safest.get(key);
        return value == null ? own : value.map(Integer::parseInt).orElse(unset);
    }

    /** Returns a broker's values as they apply. */
    public Map<String, String> applied(Map<String, String> file) {
        Map<String, String> values = new TreeMap<>(file);
        safest.forEach((key, value) -> values.compute(key, (same, own) -> value.orElse(null)));
        return values;
    }
}
