package io.tidemark.drill.run;

import com.google.common.collect.Maps;
import io.tidemark.drill.Answers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Follows the uploads of a drill with Kafka's admin client. It asks seldom, since a drill measures meanwhile. */
record TieredTopics(Admin admin) {
    static final int LIMIT_S = 90;

    /** The settings of a topic whose records leave the brokers' disks at once. */
    static final Map<String, String> COLD = Map.of("remote.storage.enable", "true", "local.retention.ms", "1000");

    private static final double EVERY_S = 0.5;

    /** Returns the topic's id, which the paths of its files contain. */
    String id(String topic) {
        return Answers.within(LIMIT_S, admin.describeTopics(List.of(topic)).allTopicNames())
                .get(topic)
                .topicId()
                .toString();
    }

    /** Waits until the store has all records that the partitions have now. */
    void awaitUploaded(Collection<TopicPartition> partitions, double limitS) {
        // This offset is that of the last remote record.
        awaitEnds("the uploads", partitions, OffsetSpec.latestTiered(), 1, limitS);
    }

    /** Waits until the leaders have deleted these records from their disks too. */
    void awaitCold(Collection<TopicPartition> partitions) {
        awaitEnds("the uploads and local deletions", partitions, OffsetSpec.earliestLocal(), 0, LIMIT_S);
    }

    private void awaitEnds(
            String what, Collection<TopicPartition> partitions, OffsetSpec which, int distance, double limitS) {
        Map<TopicPartition, Long> ends = new HashMap<>(offsets(partitions, OffsetSpec.latest()));
        await(what, limitS, () -> {
            Map<TopicPartition, Long> found = offsets(ends.keySet(), which);
            ends.entrySet().removeIf(end -> found.get(end.getKey()) + distance >= end.getValue());
            return ends.keySet();
        });
    }

    /** Waits until no partition lags; the failure names one that does. */
    static void await(String what, double limitS, Supplier<Collection<TopicPartition>> lagging) {
        long deadline = System.nanoTime() + (long) (limitS * 1e9);
        for (Collection<TopicPartition> left = lagging.get(); !left.isEmpty(); left = lagging.get()) {
            if (System.nanoTime() > deadline) {
                throw new DrillException("waited " + limitS + " s for " + what + " of " + left.size()
                        + " partitions, such as " + left.iterator().next());
            }
            Waiting.seconds(EVERY_S);
        }
    }

    private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec which) {
        return Maps.transformValues(
                Answers.within(
                        LIMIT_S,
                        admin.listOffsets(Maps.toMap(partitions, partition -> which))
                                .all()),
                found -> found.offset());
    }
}
