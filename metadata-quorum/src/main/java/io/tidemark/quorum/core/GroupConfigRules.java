package io.tidemark.quorum.core;

import io.tidemark.model.WholeNumbers;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks the configuration keys of groups and their values. Brokers check their own limits on these values,
 * which are set in the brokers' files.
 */
final class GroupConfigRules {
    private static final Predicate<String> POSITIVE_INT = value -> number(value) >= 1;
    private static final Predicate<String> NOT_NEGATIVE_INT = value -> number(value) >= 0;
    private static final Predicate<String> BOOLEAN =
            value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false");

    private static final Predicate<String> TEXT = value -> true;

    private static final Map<String, Predicate<String>> KEYS = Map.ofEntries(
            Map.entry("consumer.assignment.interval.ms", NOT_NEGATIVE_INT),
            Map.entry("consumer.assignor.offload.enable", BOOLEAN),
            Map.entry("consumer.heartbeat.interval.ms", POSITIVE_INT),
            Map.entry("consumer.session.timeout.ms", POSITIVE_INT),
            Map.entry("errors.deadletterqueue.copy.record.enable", BOOLEAN),
            Map.entry("errors.deadletterqueue.topic.name", TEXT),
            Map.entry("share.assignment.interval.ms", NOT_NEGATIVE_INT),
            Map.entry("share.assignor.offload.enable", BOOLEAN),
            Map.entry("share.auto.offset.reset", TEXT),
            Map.entry("share.delivery.count.limit", POSITIVE_INT),
            Map.entry("share.heartbeat.interval.ms", POSITIVE_INT),
            Map.entry("share.isolation.level", TEXT),
            Map.entry("share.partition.max.record.locks", POSITIVE_INT),
            Map.entry("share.record.lock.duration.ms", POSITIVE_INT),
            Map.entry("share.renew.acknowledge.enable", BOOLEAN),
            Map.entry("share.session.timeout.ms", POSITIVE_INT),
            Map.entry("streams.acceptable.recovery.lag", WholeNumbers.between(0, Long.MAX_VALUE)),
            Map.entry("streams.assignment.interval.ms", NOT_NEGATIVE_INT),
            Map.entry("streams.assignor.name", TEXT),
            Map.entry("streams.assignor.offload.enable", BOOLEAN),
            Map.entry("streams.heartbeat.interval.ms", POSITIVE_INT),
            Map.entry("streams.initial.rebalance.delay.ms", NOT_NEGATIVE_INT),
            Map.entry("streams.num.standby.replicas", NOT_NEGATIVE_INT),
            Map.entry("streams.num.warmup.replicas", NOT_NEGATIVE_INT),
            Map.entry("streams.rack.aware.assignment.tags", TEXT),
            Map.entry("streams.session.timeout.ms", POSITIVE_INT),
            Map.entry("streams.task.offset.interval.ms", POSITIVE_INT));

    private GroupConfigRules() {}

    /** Returns the first problem of a group's configuration, in order of keys, or null. */
    static String problem(Map<String, String> configs) {
        for (Map.Entry<String, String> config : new TreeMap<>(configs).entrySet()) {
            Predicate<String> legal = KEYS.get(config.getKey());
            if (legal == null) {
                return "unknown group config name: " + config.getKey();
            }
            if (!legal.test(config.getValue())) {
                return "invalid value " + config.getValue() + " for configuration " + config.getKey();
            }
        }
        return null;
    }

    /** Returns -1 if the value is not a number. */
    private static int number(String value) {
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
