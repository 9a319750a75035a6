package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.ThrottledReplicas;
import io.tidemark.model.metadata.Tiering;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Checks the configuration of topics and brings its values into the form that is stored. Accepts exactly what Kafka's
 * own rules accept, which brokers apply before they send a request. A stored value has one spelling, without blanks
 * around it: the fold and the brokers rely on that.
 */
final class TopicConfigRules {
    private static final String MIN_COMPACTION_LAG = "min.compaction.lag.ms";
    private static final String MAX_COMPACTION_LAG = "max.compaction.lag.ms";

    /** A rule turns a value without blanks around it into the one that is stored, or into null if it is not legal. */
    private static final UnaryOperator<String> BOOLEAN =
            value -> oneOf(List.of("true", "false")).apply(value.toLowerCase(Locale.ROOT));

    private static final UnaryOperator<String> ANY_LONG = atLeast(Long.MIN_VALUE);

    private static final Map<String, UnaryOperator<String>> RULES = Map.ofEntries(
            Map.entry("cleanup.policy", TopicConfigRules::cleanupPolicy),
            Map.entry(
                    "compression.gzip.level",
                    value -> value.equals("-1") ? value : between(1, 9).apply(value)),
            asForBrokers("compression.lz4.level"),
            Map.entry("compression.type", oneOf(BrokerDefaults.choices("compression.type"))),
            asForBrokers("compression.zstd.level"),
            asForBrokers("delete.retention.ms"),
            Map.entry(Protection.KEY, BOOLEAN),
            asForBrokers("file.delete.delay.ms"),
            asForBrokers("flush.messages"),
            asForBrokers("flush.ms"),
            Map.entry("errors.deadletterqueue.group.enable", BOOLEAN),
            Map.entry(ThrottledReplicas.FOLLOWER_KEY, TopicConfigRules::replicas),
            Map.entry(ThrottledReplicas.LEADER_KEY, TopicConfigRules::replicas),
            asForBrokers("index.interval.bytes"),
            // Kafka's key for tests: it allows smaller segments than segment.bytes does.
            Map.entry("internal.segment.bytes", between(Integer.MIN_VALUE, Integer.MAX_VALUE)),
            asForBrokers("local.retention.bytes"),
            asForBrokers("local.retention.ms"),
            asForBrokers(MAX_COMPACTION_LAG),
            asForBrokers("max.decompressed.message.bytes"),
            asForBrokers("max.message.bytes"),
            asForBrokers("message.timestamp.after.max.ms"),
            asForBrokers("message.timestamp.before.max.ms"),
            Map.entry("message.timestamp.type", oneOf(BrokerDefaults.choices("message.timestamp.type"))),
            Map.entry("min.cleanable.dirty.ratio", TopicConfigRules::ratio),
            asForBrokers(MIN_COMPACTION_LAG),
            Map.entry(ClusterImage.MIN_ISR_KEY, between(1, Integer.MAX_VALUE)),
            asForBrokers(RackSettings.MIN),
            asForBrokers(RackSettings.WAIVE),
            Map.entry("preallocate", BOOLEAN),
            Map.entry(RackSettings.PREFERRED, value -> String.join(",", items(value))),
            asForBrokers("remote.copy.lag.bytes"),
            asForBrokers("remote.copy.lag.ms"),
            Map.entry(Tiering.COPY_DISABLE, BOOLEAN),
            Map.entry(Tiering.DELETE_ON_DISABLE, BOOLEAN),
            Map.entry(Tiering.ENABLE, BOOLEAN),
            Map.entry("retention.bytes", ANY_LONG),
            asForBrokers("retention.ms"),
            asForBrokers("segment.bytes"),
            asForBrokers("segment.index.bytes"),
            asForBrokers("segment.jitter.ms"),
            asForBrokers("segment.ms"),
            asForBrokers(Deletion.RETENTION),
            Map.entry(RecoveryStrategy.UNCLEAN_KEY, BOOLEAN),
            Map.entry(RecoveryStrategy.KEY, value -> RecoveryStrategy.LEGAL.test(value) ? value : null));

    private TopicConfigRules() {}

    /** Returns the first problem of a topic's configuration, in order of keys, or null. */
    static String problem(Map<String, String> configs) {
        for (Map.Entry<String, String> config : new TreeMap<>(configs).entrySet()) {
            if (!RULES.containsKey(config.getKey())) {
                return "unknown topic config name: " + config.getKey();
            }
            String problem = valueProblem(config.getKey(), config.getValue());
            if (problem != null) {
                return problem;
            }
        }
        return conflict(configs);
    }

    /**
     * Returns what is wrong with the value of a key, or null. Values of keys that topics do not have are not checked.
     */
    static String valueProblem(String key, String value) {
        return !RULES.containsKey(key) || (value != null && stored(key, value) != null)
                ? null
                : "invalid value " + value + " for configuration " + key;
    }

    /** Returns why values that are legal by themselves contradict each other, or null. */
    static String conflict(Map<String, String> configs) {
        String least = configs.get(MIN_COMPACTION_LAG);
        String most = configs.get(MAX_COMPACTION_LAG);
        return least == null || most == null || Long.parseLong(least.trim()) <= Long.parseLong(most.trim())
                ? null
                : MIN_COMPACTION_LAG + "=" + least + " is more than " + MAX_COMPACTION_LAG + "=" + most;
    }

    /** Returns the spelling in which a topic's value is stored, or null if the value is not legal. */
    static String stored(String key, String value) {
        return RULES.get(key).apply(value.trim());
    }

    /** The items of a list in their order, each once and without blanks around it. */
    static Set<String> items(String list) {
        Set<String> items = new LinkedHashSet<>(split(list));
        items.remove("");
        return items;
    }

    private static List<String> split(String list) {
        return Arrays.asList(list.trim().split("\\s*,\\s*", -1));
    }

    /** An empty value is legal and keeps records forever. An empty item in a list is an error. */
    private static String cleanupPolicy(String value) {
        return value.isEmpty() || Set.of("delete", "compact").containsAll(split(value))
                ? String.join(",", items(value))
                : null;
    }

    private static String replicas(String value) {
        return ThrottledReplicas.legal(value) ? String.join(",", items(value)) : null;
    }

    /** NaN is legal, because Kafka accepts it as a ratio. */
    private static String ratio(String value) {
        try {
            double ratio = Double.parseDouble(value);
            return ratio < 0 || ratio > 1 ? null : Double.toString(ratio);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Accepts the whole numbers that a broker's file may set for topics without a value of their own. */
    private static Map.Entry<String, UnaryOperator<String>> asForBrokers(String key) {
        return Map.entry(key, between(BrokerDefaults.least(key), BrokerDefaults.most(key)));
    }

    private static UnaryOperator<String> oneOf(List<String> values) {
        Set<String> legal = Set.copyOf(values);
        return value -> legal.contains(value) ? value : null;
    }

    private static UnaryOperator<String> atLeast(long least) {
        return between(least, Long.MAX_VALUE);
    }

    /** Whole numbers; both ends are legal. */
    private static UnaryOperator<String> between(long least, long most) {
        return value -> {
            try {
                long number = Long.parseLong(value);
                return number >= least && number <= most ? Long.toString(number) : null;
            } catch (NumberFormatException e) {
                return null;
            }
        };
    }
}
