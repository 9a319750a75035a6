package io.tidemark.tool.cli.apply;

import com.google.common.collect.Maps;
import io.tidemark.tool.apply.Plan.Erosion;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Logs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/** Counts the records that a plan would delete, by offsets. That is an upper bound: markers have offsets, and compaction leaves gaps. */
final class RecordCounts {
    /**
     * @param estimated true if a limit of bytes decides, for which all records count as equally large
     * @param uncounted the partitions that have no leader
     */
    record Count(long records, boolean estimated, int uncounted) {
        static final Count NONE = new Count(0, false, 0);

        Count plus(Count other) {
            return new Count(records + other.records, estimated || other.estimated, uncounted + other.uncounted);
        }
    }

    private RecordCounts() {}

    /** Returns the count of each topic. */
    static Map<String, Count> of(Cluster cluster, ClusterReader reader, List<Erosion> erosions) {
        Map<String, Erosion> byTopic = Maps.uniqueIndex(erosions, Erosion::topic);
        List<TopicDescription> topics =
                byTopic.keySet().stream().map(reader::described).toList();
        Logs logs = Logs.of(cluster, topics);
        long nowMs = System.currentTimeMillis();
        Map<TopicPartition, OffsetSpec> times = new HashMap<>();
        logs.ends().keySet().forEach(partition -> {
            long retentionMs = byTopic.get(partition.topic()).retentionMs();
            if (retentionMs >= 0) {
                times.put(partition, OffsetSpec.forTimestamp(Math.max(0, nowMs - retentionMs)));
            }
        });
        var firstKept = cluster.await(cluster.admin.listOffsets(times).all());
        Map<TopicPartition, Long> sizes =
                erosions.stream().anyMatch(one -> one.retentionBytes() >= 0) ? sizes(cluster) : Map.of();
        Map<String, Count> counts = new HashMap<>();
        topics.forEach(topic ->
                counts.put(topic.name(), new Count(0, false, topic.partitions().size())));
        logs.ends().forEach((partition, end) -> {
            Erosion erosion = byTopic.get(partition.topic());
            long all = end - logs.starts().get(partition);
            long young =
                    firstKept.containsKey(partition) ? firstKept.get(partition).offset() : end - all;
            long old = erosion.any() || young < 0 ? all : all - Math.clamp(end - young, 0, all);
            Long size = erosion.tiered() ? null : sizes.get(partition);
            long beyond = erosion.retentionBytes() < 0
                    ? 0
                    : size == null ? all : Math.round(all * (1 - Math.min(1, erosion.retentionBytes() / (size + 1.0))));
            counts.merge(
                    partition.topic(), new Count(Math.max(old, beyond), size != null && beyond > old, -1), Count::plus);
        });
        return counts;
    }

    /** Returns the bytes of the largest replica of each partition, as far as the user may know them. */
    private static Map<TopicPartition, Long> sizes(Cluster cluster) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        cluster.ifAllowed(cluster.admin.describeLogDirs(cluster.liveBrokers()).allDescriptions())
                .orElse(Map.of())
                .values()
                .forEach(broker -> broker.values()
                        .forEach(directory -> directory
                                .replicaInfos()
                                .forEach((partition, replica) -> sizes.merge(partition, replica.size(), Math::max))));
        return sizes;
    }
}
