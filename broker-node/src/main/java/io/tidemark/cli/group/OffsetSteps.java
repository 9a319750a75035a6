package io.tidemark.cli.group;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.cli.common.Cluster;
import io.tidemark.cli.common.Terminal;
import io.tidemark.node.OffsetBatches;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Sets or deletes a group's offsets in as many requests (steps) as needed, for {@code group seek} and
 * {@code group delete}. {@link OffsetBatches} limits a step. A failed step does not undo the earlier ones.
 */
record OffsetSteps(Cluster cluster, Terminal terminal, String group) {
    void set(Map<TopicPartition, OffsetAndMetadata> offsets) {
        List<List<TopicPartition>> steps = steps(offsets.keySet());
        for (List<TopicPartition> step : steps) {
            cluster.await(cluster.admin
                    .alterConsumerGroupOffsets(group, Maps.toMap(step, offsets::get))
                    .all());
            if (steps.size() > 1) {
                tell("set", step, offsets.size());
            }
        }
    }

    /** Deletes the group, which has offsets in these partitions. Returns the answer to the last request that was sent. */
    KafkaFuture<Void> delete(Set<TopicPartition> partitions) {
        // The offsets of one step go with the group.
        for (List<TopicPartition> step : Iterables.skip(steps(partitions), 1)) {
            KafkaFuture<Void> answer = cluster.admin
                    .deleteConsumerGroupOffsets(group, new HashSet<>(step))
                    .all();
            try {
                cluster.await(answer);
            } catch (KafkaException refused) {
                return answer;
            }
            tell("deleted", step, partitions.size());
        }
        return cluster.admin
                .deleteConsumerGroups(List.of(group))
                .deletedGroups()
                .get(group);
    }

    private List<List<TopicPartition>> steps(Set<TopicPartition> partitions) {
        int size = OffsetBatches.offsetsPerRequest(group, partitions.stream().map(TopicPartition::topic));
        return Lists.partition(List.copyOf(partitions), size);
    }

    private void tell(String verb, List<TopicPartition> step, int all) {
        terminal.note(group + ": one step has " + verb + " " + step.size() + " of " + all + " offsets");
    }
}
