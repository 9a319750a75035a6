package io.tidemark.broker.health;

import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The traffic of single topics ({@code BrokerTopicMetrics} with a topic), also of those without any. The metric names of a
 * topic are created once, and forgotten with the topic.
 */
final class TopicMetrics {
    private static final Map<Counted, String> NAMES = new EnumMap<>(Map.of(
            Counted.MESSAGES_IN, "MessagesInPerSec",
            Counted.BYTES_IN, "BytesInPerSec",
            Counted.BYTES_OUT, "BytesOutPerSec",
            Counted.PRODUCE_REQUESTS, "TotalProduceRequestsPerSec",
            Counted.FETCH_REQUESTS, "TotalFetchRequestsPerSec",
            Counted.FAILED_PRODUCES, "FailedProduceRequestsPerSec",
            Counted.FAILED_FETCHES, "FailedFetchRequestsPerSec"));

    private final Map<String, Map<Counted, MetricName>> names = new HashMap<>();

    /**
     * @param hosted topics with a partition on this broker
     * @param loops what each loop has counted, by topic
     */
    synchronized void put(Set<String> hosted, List<Map<String, Tally>> loops, MetricSink sink) {
        Map<String, List<Tally>> topics = new HashMap<>();
        loops.forEach(loop -> loop.forEach((topic, counts) ->
                topics.computeIfAbsent(topic, name -> new ArrayList<>()).add(counts)));
        topics.keySet().retainAll(hosted);
        names.keySet().retainAll(hosted);
        topics.forEach((topic, counts) -> {
            Tally sum = Tally.sum(counts);
            names.computeIfAbsent(topic, TopicMetrics::names).forEach((what, name) -> sink.count(name, sum.of(what)));
        });
    }

    private static Map<Counted, MetricName> names(String topic) {
        Map<Counted, MetricName> own = new EnumMap<>(Counted.class);
        NAMES.forEach((what, name) -> own.put(
                what, MetricName.of("kafka.server", "BrokerTopicMetrics", name).with("topic", topic)));
        return own;
    }
}
