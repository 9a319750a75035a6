package io.tidemark.model.metadata;

import com.google.common.base.Splitter;
import com.google.common.primitives.Doubles;
import io.tidemark.config.Keys;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Chooses one value for a key on which the nodes' files disagree: the one that keeps and accepts most records (R7.131). The keys
 * are those of topics where topics have one. Null stands for a file that does not set the key.
 */
public final class SafestValue {
    private static final String POLICY = "cleanup.policy";
    private static final String NO_LIMIT = "-1";

    /**
     * @param standard the value that a file without the key stands for
     * @param keeps ranks a value; the highest one is safest
     */
    private record Row(String standard, ToDoubleFunction<String> keeps) {}

    private static final Map<String, Row> ROWS = new HashMap<>();

    static {
        ToDoubleFunction<String> larger = value -> value.startsWith("-") ? Double.POSITIVE_INFINITY : number(value);
        ToDoubleFunction<String> smaller = value -> -number(value);
        long weekMs = TimeUnit.HOURS.toMillis(
                Long.parseLong(Keys.get("log.retention.hours").standard()));
        ROWS.put("retention.ms", new Row(Long.toString(weekMs), larger));
        ROWS.put("offsets.retention.minutes", new Row(NO_LIMIT, larger));
        ROWS.put("group.share.auto.offset.reset", new Row("earliest", SafestValue::secondsBack));
        ROWS.put(
                "group.share.delivery.count.limit",
                new Row(NO_LIMIT, value -> larger.applyAsDouble(value.isEmpty() ? NO_LIMIT : value)));
        ROWS.put(
                "group.share.isolation.level",
                new Row("read_committed", List.of("read_uncommitted", "read_committed")::indexOf));
        ROWS.put("flush.ms", new Row(Long.toString(Long.MAX_VALUE), smaller));
        // Without a value, only a rule that somebody has set waits for ever.
        ROWS.put(RackSettings.WAIVE, new Row(Long.toString(Long.MAX_VALUE), larger));
        add(smaller, "flush.messages");
        add(
                larger,
                "retention.bytes",
                "delete.retention.ms",
                "min.compaction.lag.ms",
                "max.compaction.lag.ms",
                "max.message.bytes",
                "max.decompressed.message.bytes",
                "message.timestamp.before.max.ms",
                "message.timestamp.after.max.ms",
                BrokerKeys.PRODUCER_EXPIRATION,
                Deletion.RETENTION,
                RackSettings.MIN,
                ClusterImage.MIN_ISR_KEY,
                DefaultReplicas.KEY);
        DefaultReplicas.KEYS_OF_INTERNAL.values().forEach(key -> ROWS.put(key, ROWS.get(DefaultReplicas.KEY)));
        DefaultReplicas.MIN_ISR_KEYS_OF_INTERNAL
                .values()
                .forEach(key -> ROWS.put(key, ROWS.get(ClusterImage.MIN_ISR_KEY)));
        add(List.of("true", "false")::indexOf, "unclean.leader.election.enable", "delete.topic.enable");
        add(List.of("aggressive", "balanced", "none")::indexOf, "unclean.recovery.strategy");
        add(List.of("replicated", "fsync")::indexOf, "log.durability");
        // A producer's timestamp can get a record refused, or deleted at once.
        add(List.of("CreateTime", "LogAppendTime")::indexOf, "message.timestamp.type");
        add(value -> -items(value).size(), POLICY);
    }

    private SafestValue() {}

    private static void add(ToDoubleFunction<String> keeps, String... keys) {
        for (String key : keys) {
            String ofBroker = Objects.requireNonNullElse(BrokerDefaults.brokerKey(key), key);
            ROWS.put(key, new Row(Keys.get(ofBroker).standard(), keeps));
        }
    }

    private static double number(String value) {
        return Objects.requireNonNullElse(Doubles.tryParse(value), 0.0);
    }

    /** Returns how far before its first fetch a share group begins. The value is earliest, latest or by_duration:PT1H. */
    private static double secondsBack(String reset) {
        try {
            return Duration.parse(reset.substring(reset.indexOf(':') + 1)).getSeconds();
        } catch (DateTimeParseException e) {
            return reset.equals("earliest") ? Double.POSITIVE_INFINITY : -1;
        }
    }

    private static List<String> items(String list) {
        return Splitter.on(',').trimResults().omitEmptyStrings().splitToList(list);
    }

    /** Returns the keys with which records can be lost, deleted or refused. */
    public static Set<String> keys() {
        return Collections.unmodifiableSet(ROWS.keySet());
    }

    /** Returns the value that a file without one of {@link #keys} stands for. */
    public static String standard(String key) {
        return ROWS.get(key).standard();
    }

    /**
     * Returns the safest of these values, which are at least one. For a key outside {@link #keys} it returns the most frequent
     * value, and in a tie the first.
     */
    public static String of(String key, List<String> values) {
        if (key.equals(POLICY) && values.stream().distinct().count() > 1) {
            // Compaction and deletion each remove records that the other keeps.
            Set<String> common = new TreeSet<>(List.of("compact", "delete"));
            values.forEach(value -> common.retainAll(items(value == null ? standard(key) : value)));
            return String.join(",", common);
        }
        ToDoubleFunction<String> rank =
                ROWS.containsKey(key) ? value -> rank(key, value) : value -> Collections.frequency(values, value);
        String safest = values.get(0);
        for (String value : values) {
            safest = rank.applyAsDouble(value) > rank.applyAsDouble(safest) ? value : safest;
        }
        return safest;
    }

    /**
     * True if the first value may replace the second although nobody has asked for that, because it keeps more. That never holds
     * for a waiver: without it, a cluster would stop its writes when a site is lost.
     */
    public static boolean supersedes(String key, String value, String other) {
        return ROWS.containsKey(key) && !key.equals(RackSettings.WAIVE) && rank(key, value) > rank(key, other);
    }

    /**
     * An unset key is safer than its standard in a file, because only then does retention wait for groups, for example. But an
     * unset min ISR is 1 for a topic with two replicas.
     */
    static double rank(String key, String value) {
        Row row = ROWS.get(key);
        return value != null
                ? row.keeps().applyAsDouble(value)
                : row.keeps().applyAsDouble(row.standard()) + (key.equals(ClusterImage.MIN_ISR_KEY) ? -0.5 : 0.5);
    }
}
