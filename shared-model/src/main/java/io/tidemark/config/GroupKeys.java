package io.tidemark.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Lists the keys of groups. A broker passes their values unread to Kafka's coordinator, which has their
 * defaults and limits.
 */
public final class GroupKeys {
    private static final List<String> NAMES = List.of(
            "errors.deadletterqueue.auto.create.topics.enable",
            "errors.deadletterqueue.topic.name.prefix",
            "group.consumer.assignment.interval.ms",
            "group.consumer.assignor.offload.enable",
            "group.consumer.assignors",
            "group.consumer.heartbeat.interval.ms",
            "group.consumer.max.assignment.interval.ms",
            "group.consumer.max.heartbeat.interval.ms",
            "group.consumer.max.session.timeout.ms",
            "group.consumer.max.size",
            "group.consumer.migration.policy",
            "group.consumer.min.assignment.interval.ms",
            "group.consumer.min.heartbeat.interval.ms",
            "group.consumer.min.session.timeout.ms",
            "group.consumer.regex.refresh.interval.ms",
            "group.consumer.session.timeout.ms",
            "group.coordinator.append.linger.ms",
            "group.coordinator.background.threads",
            "group.coordinator.cached.buffer.max.bytes",
            "group.coordinator.rebalance.protocols",
            "group.coordinator.threads",
            "group.initial.rebalance.delay.ms",
            "group.max.session.timeout.ms",
            "group.max.size",
            "group.min.session.timeout.ms",
            "group.share.assignment.interval.ms",
            "group.share.assignor.offload.enable",
            "group.share.assignors",
            "group.share.auto.offset.reset",
            "group.share.delivery.count.limit",
            "group.share.heartbeat.interval.ms",
            "group.share.initialize.retry.interval.ms",
            "group.share.isolation.level",
            "group.share.max.assignment.interval.ms",
            "group.share.max.delivery.count.limit",
            "group.share.max.heartbeat.interval.ms",
            "group.share.max.partition.max.record.locks",
            "group.share.max.record.lock.duration.ms",
            "group.share.max.session.timeout.ms",
            "group.share.max.share.sessions",
            "group.share.max.size",
            "group.share.min.assignment.interval.ms",
            "group.share.min.delivery.count.limit",
            "group.share.min.heartbeat.interval.ms",
            "group.share.min.partition.max.record.locks",
            "group.share.min.record.lock.duration.ms",
            "group.share.min.session.timeout.ms",
            "group.share.partition.max.record.locks",
            "group.share.record.lock.duration.ms",
            "group.share.session.timeout.ms",
            "group.streams.acceptable.recovery.lag",
            "group.streams.assignment.interval.ms",
            "group.streams.assignor.offload.enable",
            "group.streams.assignors",
            "group.streams.heartbeat.interval.ms",
            "group.streams.initial.rebalance.delay.ms",
            "group.streams.max.assignment.interval.ms",
            "group.streams.max.heartbeat.interval.ms",
            "group.streams.max.session.timeout.ms",
            "group.streams.max.size",
            "group.streams.max.standby.replicas",
            "group.streams.max.warmup.replicas",
            "group.streams.min.assignment.interval.ms",
            "group.streams.min.heartbeat.interval.ms",
            "group.streams.min.session.timeout.ms",
            "group.streams.min.task.offset.interval.ms",
            "group.streams.num.standby.replicas",
            "group.streams.num.warmup.replicas",
            "group.streams.rack.aware.assignment.tags",
            "group.streams.session.timeout.ms",
            "group.streams.task.offset.interval.ms",
            "offset.metadata.max.bytes",
            "offsets.commit.timeout.ms",
            "offsets.load.buffer.size",
            "offsets.retention.check.interval.ms",
            "offsets.retention.minutes",
            "offsets.topic.compression.codec",
            "offsets.topic.num.partitions",
            "offsets.topic.replication.factor",
            "offsets.topic.segment.bytes",
            "share.coordinator.append.linger.ms",
            "share.coordinator.cached.buffer.max.bytes",
            "share.coordinator.cold.partition.snapshot.interval.ms",
            "share.coordinator.load.buffer.size",
            "share.coordinator.snapshot.update.records.per.snapshot",
            "share.coordinator.state.topic.compression.codec",
            "share.coordinator.state.topic.min.isr",
            "share.coordinator.state.topic.num.partitions",
            "share.coordinator.state.topic.prune.interval.ms",
            "share.coordinator.state.topic.replication.factor",
            "share.coordinator.state.topic.segment.bytes",
            "share.coordinator.threads",
            "share.coordinator.write.timeout.ms",
            "share.version");

    /** The numbers that requests can change while brokers run, each with its least value. */
    public static final Map<String, Integer> LEAST = Map.of(
            "group.consumer.assignment.interval.ms",
            0,
            "group.coordinator.cached.buffer.max.bytes",
            512 * 1024,
            "group.share.assignment.interval.ms",
            0,
            "group.streams.assignment.interval.ms",
            0,
            "share.coordinator.cached.buffer.max.bytes",
            512 * 1024);

    /** All keys that requests can change. */
    public static final Set<String> DYNAMIC = NAMES.stream()
            .filter(key -> LEAST.containsKey(key)
                    || key.endsWith(".assignor.offload.enable")
                    || key.startsWith("errors.deadletterqueue."))
            .collect(Collectors.toUnmodifiableSet());

    private GroupKeys() {}

    public static List<String> names() {
        return NAMES;
    }

    /** Returns the given keys with their values. */
    static Map<String, String> read(ConfigReader reader) {
        Map<String, String> given = new TreeMap<>();
        for (String key : NAMES) {
            if (reader.has(key)) {
                given.put(key, reader.text(key));
            }
        }
        return Map.copyOf(given);
    }
}
