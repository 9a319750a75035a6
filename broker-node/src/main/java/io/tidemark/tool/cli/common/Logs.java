package io.tidemark.tool.cli.common;

import io.tidemark.model.Lag;
import io.tidemark.node.Position;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The offset ranges of the partitions of some topics, from ListOffsets. Partitions without a leader are left out.
 *
 * @param starts the log start offsets
 * @param ends the high watermarks
 * @param stable the last stable offsets
 */
public record Logs(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> stable) {
    /** Asks in this order, so that no start is above its end, and only an open transaction leaves stable below it. */
    public static Logs of(Cluster cluster, List<TopicDescription> topics) {
        List<TopicPartition> led = topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(Causes::hasLeader)
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
        return new Logs(
                Offsets.at(Position.START, cluster, led, IsolationLevel.READ_UNCOMMITTED),
                Offsets.at(Position.END, cluster, led, IsolationLevel.READ_UNCOMMITTED),
                Offsets.at(Position.END, cluster, led, IsolationLevel.READ_COMMITTED));
    }

    /** An upper bound of the records: markers have offsets too, and compaction leaves gaps. */
    public long offsets() {
        return ends.entrySet().stream()
                .mapToLong(end -> end.getValue() - starts.get(end.getKey()))
                .sum();
    }

    public Optional<String> openTransaction(TopicPartition partition) {
        return ends.containsKey(partition) && stable.get(partition) < ends.get(partition)
                ? Optional.of("an open transaction holds read_committed consumers at offset " + stable.get(partition))
                : Optional.empty();
    }

    /** The partition must have a leader. */
    public Lag.Bounds bounds(TopicPartition partition) {
        return new Lag.Bounds(starts.get(partition), stable.get(partition), ends.get(partition));
    }
}
