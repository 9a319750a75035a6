package io.tidemark.console.cluster;

import io.tidemark.console.http.Refusal;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Position;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Sends ListOffsets to the leaders of a topic's partitions, in the name of a console user. Results are keyed by
 * partition, and leave out the partitions that have failed. Blocks.
 *
 * @param problems receives the reason for each of those
 */
public record OffsetLookup(KafkaCalls kafka, User user, TopicState topic, BiConsumer<Integer, String> problems) {
    public Map<Integer, Long> starts(Collection<Integer> partitions) {
        return ask(partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
    }

    public Map<Integer, Long> ends(Collection<Integer> partitions, IsolationLevel isolation) {
        return ask(partitions, ListOffsetsRequest.LATEST_TIMESTAMP, isolation);
    }

    /** A time stands for the first record that is not older, or else for the end. */
    public Map<Integer, Long> at(Position position, Map<Integer, Long> ends) {
        if (position.time() == null) {
            Map<Integer, Long> offsets = starts(ends.keySet());
            offsets.replaceAll((partition, start) -> position.between(start, ends.get(partition)));
            return offsets;
        }
        Map<Integer, Long> offsets = new TreeMap<>(ends);
        List<Integer> filled = ends.keySet().stream()
                .filter(partition -> ends.get(partition) > 0)
                .toList();
        filled.forEach(offsets::remove);
        ask(filled, Math.max(0, position.time().timeMs()), IsolationLevel.READ_UNCOMMITTED)
                .forEach((partition, found) ->
                        offsets.put(partition, found < 0 ? ends.get(partition) : Math.min(found, ends.get(partition))));
        return offsets;
    }

    private Map<Integer, Long> ask(Collection<Integer> partitions, long timestamp, IsolationLevel isolation) {
        Map<Integer, Long> offsets = new TreeMap<>();
        partitions.stream()
                .collect(Collectors.groupingBy(
                        partition -> topic.partition(partition).leader()))
                .forEach((leader, led) -> {
                    List<ListOffsetsPartitionResponse> rows = List.of();
                    try {
                        rows = ask(leader, led, timestamp, isolation);
                    } catch (Refusal e) {
                        led.forEach(partition -> problems.accept(partition, e.getMessage()));
                    }
                    for (ListOffsetsPartitionResponse row : rows) {
                        Errors error = Errors.forCode(row.errorCode());
                        if (error == Errors.NONE) {
                            offsets.put(row.partitionIndex(), row.offset());
                        } else {
                            problems.accept(row.partitionIndex(), KafkaCalls.words(error));
                        }
                    }
                });
        return offsets;
    }

    private List<ListOffsetsPartitionResponse> ask(
            int leader, List<Integer> led, long timestamp, IsolationLevel isolation) {
        if (leader == PartitionState.NO_LEADER) {
            throw Refusal.unavailable("there is no leader");
        }
        ListOffsetsTopic rows = new ListOffsetsTopic().setName(topic.name());
        led.forEach(partition -> rows.partitions()
                .add(new ListOffsetsPartition().setPartitionIndex(partition).setTimestamp(timestamp)));
        AbstractRequest request = ListOffsetsRequest.Builder.forConsumer(true, isolation)
                .setTargetTimes(List.of(rows))
                .build();
        return kafka.read(user, leader, request, ListOffsetsResponseData.class)
                .topics()
                .get(0)
                .partitions();
    }
}
