package io.tidemark.tool.cli.common;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Explains why a partition refuses clients or lacks replicas, such as a missing leader or an ISR below the min ISR.
 * Commands add these sentences to their tables and errors. They rest only on metadata that any client can request.
 */
public final class Causes {
    private Causes() {}

    public static boolean hasLeader(TopicPartitionInfo partition) {
        return partition.leader() != null && partition.leader().id() >= 0;
    }

    public static List<Integer> ids(List<Node> nodes) {
        return nodes == null ? List.of() : nodes.stream().map(Node::id).toList();
    }

    /** Returns nothing for a partition with a leader and a full ISR. */
    public static List<String> ofReplicas(TopicPartitionInfo partition, Collection<Integer> live, int minIsr) {
        List<String> causes = new ArrayList<>();
        List<Integer> isr = ids(partition.isr());
        int needed = Math.min(minIsr, partition.replicas().size());
        if (!hasLeader(partition)) {
            List<Integer> able = isr.isEmpty() ? ids(partition.elr()) : isr;
            causes.add("reads and writes refused: no leader"
                    + (able.isEmpty()
                            ? ""
                            : able.stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(" or ", " until broker ", " is back"))));
        } else if (isr.size() < needed) {
            causes.add("acks=all refused: " + isr.size() + " in sync, min ISR " + needed);
        } else if (lacksRacks(partition)) {
            causes.add("acks=all refused: in sync in fewer racks than min.insync.racks");
        }
        for (int replica : ids(partition.replicas())) {
            if (!live.contains(replica)) {
                causes.add("broker " + replica + " is down or fenced");
            } else if (hasLeader(partition) && !isr.contains(replica)) {
                causes.add("replica " + replica + " has not caught up");
            }
        }
        return causes;
    }

    /** A partition has an ELR only while nothing commits. With several members in one rack, racks are what it lacks. */
    private static boolean lacksRacks(TopicPartitionInfo partition) {
        List<Node> isr = partition.isr();
        return !ids(partition.elr()).isEmpty()
                && isr.size() > 1
                && isr.stream()
                        .allMatch(node ->
                                node.hasRack() && node.rack().equals(isr.get(0).rack()));
    }

    /**
     * Names the first partitions of a topic that refuse clients, as the end of a message. Empty if that is not known.
     */
    public static String ofRefusals(Cluster cluster, String topic) {
        try {
            List<Integer> live = ids(List.copyOf(cluster.await(cluster.admin
                    .describeCluster(new DescribeClusterOptions().timeoutMs(2_000))
                    .nodes())));
            int minIsr = minIsr(cluster.ifAllowed(cluster.config(ConfigResource.Type.TOPIC, topic)));
            return cluster.topic(topic).partitions().stream()
                    .filter(partition -> !hasLeader(partition)
                            || lacksRacks(partition)
                            || partition.isr().size()
                                    < Math.min(minIsr, partition.replicas().size()))
                    .limit(3)
                    .map(partition -> ". " + topic + "-" + partition.partition() + ": "
                            + String.join("; ", ofReplicas(partition, live, minIsr)))
                    .collect(Collectors.joining());
        } catch (KafkaException | Failure unknown) {
            return "";
        }
    }

    public static int minIsr(Optional<Config> topic) {
        return topic.map(config -> config.get("min.insync.replicas"))
                .map(entry -> Integer.valueOf(entry.value()))
                .orElse(1);
    }
}
