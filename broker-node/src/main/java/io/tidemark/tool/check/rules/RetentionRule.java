package io.tidemark.tool.check.rules;

import static io.tidemark.common.check.Finding.Level.WARNING;
import static io.tidemark.model.Quantities.bytes;

import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.check.NodeProfile;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Compares the room of each broker with the size to which retention lets its replicas grow. A limit of size counts in full. Without
 * one, a topic grows at its average rate for its retention time. Topics that are only compacted are left out.
 */
final class RetentionRule {
    /** Stands for a retention without any limit. */
    private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

    /** The value of a tiered topic's local limit that stands for the topic's whole limit. */
    private static final long AS_WHOLE = -2;

    private RetentionRule() {}

    static List<Finding> judge(Survey survey) {
        return survey.brokers().stream()
                .filter(broker -> survey.dataBytes().containsKey(broker.id()))
                .filter(broker -> !survey.image().partitionsOf(broker.id()).isEmpty())
                .map(broker -> judge(survey, broker))
                .toList();
    }

    private static Finding judge(Survey survey, NodeProfile broker) {
        Map<String, Double> byTopic = new TreeMap<>();
        survey.image().partitionsOf(broker.id()).forEach(id -> {
            TopicState topic = survey.image().anyTopic(id.topicId());
            byTopic.merge(topic.name(), topic.hidden() ? 0 : sizeOfReplica(survey, broker, topic), Double::sum);
        });
        long need = (long) byTopic.values().stream().mapToDouble(size -> size).sum();
        long room = survey.dataBytes().get(broker.id())
                + DiskSpace.sum(broker.disks().stream()
                                .filter(disk -> !disk.ofController())
                                .map(disk -> new DiskSpace(disk.totalBytes(), disk.usableBytes(), disk.fileSystem()))
                                .toList())
                        .usable();
        String measured = "Retention lets its replicas grow to about " + bytes(need) + ", and its disks hold "
                + bytes(room) + ".";
        if (need == 0) {
            return Finding.ok(
                    "retention", Survey.name(broker), "No topic has a limit of size, or a known rate of writes.");
        } else if (need <= room) {
            return Finding.ok("retention", Survey.name(broker), measured);
        }
        Map.Entry<String, Double> largest = Collections.max(byTopic.entrySet(), Map.Entry.comparingByValue());
        return WARNING.of(
                "retention",
                Survey.name(broker),
                measured + " The topic " + largest.getKey() + " needs "
                        + bytes(largest.getValue().longValue()) + ".",
                "The disks fill before retention deletes anything, and the broker then refuses writes.",
                "Lower retention.ms or retention.bytes of that topic, add disks or brokers, or use the cold tier.");
    }

    private static double sizeOfReplica(Survey survey, NodeProfile broker, TopicState topic) {
        ClusterImage image = survey.image();
        String policy = image.topicConfig(topic.name(), "cleanup.policy", broker.id());
        if (policy != null && !policy.contains("delete")) {
            return 0;
        }
        long bytes =
                limit(image, broker, topic, "retention.bytes", broker.broker().retentionBytes());
        long ms = limit(image, broker, topic, "retention.ms", broker.broker().retentionMs());
        double perMs = survey.topicRates().getOrDefault(topic.name(), 0.0)
                / 1_000
                / topic.partitions().size();
        return bytes >= 0 ? bytes : perMs * (ms < 0 ? YEAR_MS : ms);
    }

    private static long limit(ClusterImage image, NodeProfile broker, TopicState topic, String key, long ofFile) {
        String local = Tiering.covers(image, topic.name())
                ? image.topicConfig(topic.name(), "local." + key, broker.id())
                : null;
        String value = local != null && Long.parseLong(local.strip()) != AS_WHOLE
                ? local
                : image.topicConfig(topic.name(), key, broker.id());
        return value == null ? ofFile : Long.parseLong(value.strip());
    }
}
