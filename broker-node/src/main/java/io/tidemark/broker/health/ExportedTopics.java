package io.tidemark.broker.health;

import com.google.common.collect.ImmutableMap;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Offers kafka_exporter's series {@code kafka_topic_*}. Dashboards add them up, so only one broker reports a partition:
 * its leader, or else the unfenced broker with the lowest id. The broker that reports partition 0 also reports the
 * number of partitions. {@link BrokerMetrics} passes in the figures that it has anyway.
 */
public record ExportedTopics(int brokerId, Supplier<ClusterImage> image) {
    /** Reports nothing. */
    static final ExportedTopics NONE = new ExportedTopics(-1, () -> ClusterImage.EMPTY);

    void put(List<PartitionFigures> hosted, MetricSink sink) {
        if (sink.makesBeans()) {
            return;
        }
        ClusterImage now = image.get();
        for (PartitionFigures figures : hosted) {
            PartitionState state = figures.state() == null
                    ? null
                    : now.partition(figures.state().id());
            if (state != null && state.leader() == brokerId) {
                Map<String, String> labels = labels(figures.name().topic(), state);
                metadata(now.anyTopic(state.id().topicId()), state, labels, sink);
                sink.gauge(name("partition_current_offset", labels), figures.highWatermark());
                sink.gauge(name("partition_oldest_offset", labels), figures.logStart());
            }
        }
        if (reportsLeaderless(now)) {
            for (PartitionId id : now.leaderless()) {
                TopicState topic = now.topic(id.topicId());
                if (topic != null) {
                    metadata(topic, now.partition(id), labels(topic.name(), now.partition(id)), sink);
                }
            }
        }
    }

    private boolean reportsLeaderless(ClusterImage now) {
        return now.brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .mapToInt(BrokerState::id)
                .min()
                .equals(OptionalInt.of(brokerId));
    }

    private static void metadata(TopicState topic, PartitionState state, Map<String, String> labels, MetricSink sink) {
        if (state.id().partition() == 0) {
            sink.gauge(
                    name("partitions", Map.of("topic", labels.get("topic"))),
                    topic.partitions().size());
        }
        int replicas = state.replicas().size();
        int inSync = state.isr().size();
        boolean preferred = state.leader() == state.replicas().get(0);
        sink.gauge(name("partition_leader", labels), state.leader());
        sink.gauge(name("partition_leader_is_preferred", labels), preferred ? 1 : 0);
        sink.gauge(name("partition_replicas", labels), replicas);
        sink.gauge(name("partition_in_sync_replica", labels), inSync);
        sink.gauge(name("partition_under_replicated_partition", labels), inSync < replicas ? 1 : 0);
    }

    /** The names of a partition share this map, because they do not copy an immutable one. */
    private static Map<String, String> labels(String topic, PartitionState state) {
        return ImmutableMap.of(
                "topic", topic, "partition", String.valueOf(state.id().partition()));
    }

    private static MetricName name(String name, Map<String, String> labels) {
        return new MetricName("kafka", "topic", name, labels, false);
    }
}
