package io.tidemark.broker.health.lag;

import com.google.common.collect.ImmutableMap;
import io.tidemark.config.ClientLimit;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The lag of groups on {@code /metrics}, with the names and labels of kafka_exporter. An unknown lag has no series. */
public record LagMetrics(Supplier<List<GroupLag>> groups) implements MetricSource {
    /** Above this many series of single partitions, only the sums by topic are reported. */
    static final int MOST_SERIES = 10_000;

    /** A scrape holds all its series in the heap, so only this many sums are reported: those that are furthest behind. */
    static final long MOST_SUMS = 20 * ClientLimit.heapMegabytes();

    private record Reader(String group, GroupLag.OfTopic topic) {}

    @Override
    public void collect(MetricSink sink) {
        if (sink.makesBeans()) {
            return;
        }
        List<GroupLag> all = groups.get();
        long series = 2
                * all.stream()
                        .flatMap(group -> group.topics().stream())
                        .mapToLong(topic -> topic.partitions().size())
                        .sum();
        List<Reader> worst = all.stream()
                .flatMap(group -> group.topics().stream().map(topic -> new Reader(group.id(), topic)))
                .sorted(Comparator.comparingLong(
                                (Reader one) -> -one.topic().sum().lost())
                        .thenComparingLong(one -> -one.topic().sum().records()))
                .limit(MOST_SUMS)
                .toList();
        for (Reader reader : worst) {
            GroupLag.OfTopic topic = reader.topic();
            Map<String, String> labels = ImmutableMap.of("consumergroup", reader.group(), "topic", topic.topic());
            sums(sink, labels, topic);
            if (series <= MOST_SERIES) {
                topic.partitions().forEach(row -> partition(sink, labels, row));
            }
        }
    }

    private static void sums(MetricSink sink, Map<String, String> labels, GroupLag.OfTopic topic) {
        GroupLag.Sum sum = topic.sum();
        sink.gauge(name("tidemark", "unknown_partitions", labels), sum.unknown());
        sink.gauge(name("tidemark", "lost_records", labels), sum.lost());
        if (topic.partitions().stream().allMatch(row -> row.committed() >= 0)) {
            sink.gauge(
                    name("kafka", "current_offset_sum", labels),
                    topic.partitions().stream()
                            .mapToLong(GroupLag.OfPartition::committed)
                            .sum());
        }
        if (sum.telling()) {
            sink.gauge(name("kafka", "lag_sum", labels), sum.records());
            sink.gauge(name("tidemark", "lag_seconds", labels), sum.ageMs() / 1e3);
        }
        if (sum.telling() && sum.marginMs() != null) {
            sink.gauge(name("tidemark", "retention_margin_seconds", labels), sum.marginMs() / 1e3);
        }
    }

    private static void partition(MetricSink sink, Map<String, String> labels, GroupLag.OfPartition row) {
        if (row.committed() >= 0) {
            sink.gauge(name("kafka", "current_offset", labels).with("partition", row.partition()), row.committed());
        }
        if (row.lag().telling()) {
            sink.gauge(
                    name("kafka", "lag", labels).with("partition", row.partition()),
                    row.lag().records());
        }
    }

    private static MetricName name(String owner, String name, Map<String, String> labels) {
        return new MetricName(owner, "consumergroup", name, labels, false);
    }
}
