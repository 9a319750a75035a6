package io.tidemark.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.cli.common.Cluster;
import io.tidemark.cli.common.Terminal;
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
 * {@code group delete}. The coordinator writes each request as one batch, of 1 MB at most by default. A failed step
 * does not undo the earlier ones.
 */
record OffsetSteps(Cluster cluster, Terminal terminal, String group) {
    private static final int STEP_BYTES = 900_000;

    /** Bytes of one offset in that batch, without the names of group and topic. */
    private static final int OFFSET_BYTES = 80;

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
        int longestTopic = partitions.stream()
                .mapToInt(partition -> partition.topic().length())
                .max()
                .orElse(0);
        return Lists.partition(
                List.copyOf(partitions), STEP_BYTES / (OFFSET_BYTES + group.getBytes(UTF_8).length + longestTopic));
    }

    private void tell(String verb, List<TopicPartition> step, int all) {
        terminal.note(group + ": one step has " + verb + " " + step.size() + " of " + all + " offsets");
    }
}
