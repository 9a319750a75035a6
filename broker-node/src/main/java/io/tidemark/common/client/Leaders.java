package io.tidemark.common.client;

import com.google.common.collect.Maps;
import io.tidemark.model.metadata.MirrorView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/**
 * Asks the leaders of many partitions at once, with one request for each broker. Calls block, and throw
 * RetriableException if a leader is missing or has changed; the caller then reads the layout again.
 */
public record Leaders(Brokers brokers, Map<String, TopicLayout> layout) {
    private static final long POLL_MS = 1_000;

    public static List<TopicPartition> partitionsOf(List<MirrorView.Topic> topics) {
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.leaderEpochs().size())
                        .mapToObj(number -> new TopicPartition(topic.name(), number)))
                .toList();
    }

    /** Waits for the response to a request. */
    public static AbstractResponse await(Brokers brokers, CompletableFuture<AbstractResponse> answer) {
        while (!answer.isDone()) {
            brokers.poll(POLL_MS);
        }
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw new NotYet(e.getCause().getMessage());
        }
    }

    /** Throws the error of a response's row, if it has one. */
    public static void check(Object subject, short errorCode) {
        Errors error = Errors.forCode(errorCode);
        if (error != Errors.NONE) {
            throw error.exception(subject + ": " + error.message());
        }
    }

    /** Sends each leader the request for its share of the partitions, and returns the responses. */
    public List<AbstractResponse> ask(
            Collection<TopicPartition> partitions, Function<List<TopicPartition>, AbstractRequest.Builder<?>> request) {
        Map<Integer, List<TopicPartition>> shares =
                partitions.stream().collect(Collectors.groupingBy(this::leader, TreeMap::new, Collectors.toList()));
        List<CompletableFuture<AbstractResponse>> answers = new ArrayList<>();
        shares.forEach((broker, share) -> answers.add(brokers.send(broker, request.apply(share))));
        return answers.stream().map(answer -> await(brokers, answer)).toList();
    }

    private int leader(TopicPartition partition) {
        TopicLayout topic = layout.get(partition.topic());
        int leader = topic == null || partition.partition() >= topic.leaders().size()
                ? -1
                : topic.leaders().get(partition.partition());
        NotYet.expect(leader >= 0, partition + " has no leader");
        return leader;
    }

    /**
     * Returns the log end offsets. ListOffsets would hide the records above the high watermark, which may yet be
     * acknowledged (M26).
     */
    public Map<TopicPartition, Long> logEnds(List<TopicPartition> partitions) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (AbstractResponse response : ask(partitions, this::endsOfCurrentEpochs)) {
            for (var topic : ((OffsetsForLeaderEpochResponse) response).data().topics()) {
                for (var row : topic.partitions()) {
                    TopicPartition partition = new TopicPartition(topic.topic(), row.partition());
                    check(partition, row.errorCode());
                    NotYet.expect(row.endOffset() >= 0, "the leader of " + partition + " does not tell its log end");
                    ends.put(partition, row.endOffset());
                }
            }
        }
        return ends;
    }

    private AbstractRequest.Builder<?> endsOfCurrentEpochs(List<TopicPartition> partitions) {
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection();
        for (TopicPartition partition : partitions) {
            if (topics.find(partition.topic()) == null) {
                topics.add(new OffsetForLeaderTopic().setTopic(partition.topic()));
            }
            int epoch = layout.get(partition.topic()).leaderEpochs().get(partition.partition());
            topics.find(partition.topic())
                    .partitions()
                    .add(new OffsetForLeaderPartition()
                            .setPartition(partition.partition())
                            .setCurrentLeaderEpoch(epoch)
                            .setLeaderEpoch(epoch));
        }
        return OffsetsForLeaderEpochRequest.Builder.forConsumer(topics);
    }

    public Map<TopicPartition, Long> logStarts(Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (AbstractResponse response : ask(partitions, Leaders::earliestOffsets)) {
            for (var topic : ((ListOffsetsResponse) response).topics()) {
                for (var row : topic.partitions()) {
                    TopicPartition partition = new TopicPartition(topic.name(), row.partitionIndex());
                    check(partition, row.errorCode());
                    starts.put(partition, row.offset());
                }
            }
        }
        return starts;
    }

    private static AbstractRequest.Builder<?> earliestOffsets(List<TopicPartition> partitions) {
        return ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(Maps.toMap(
                        partitions,
                        one -> new ListOffsetsRequestData.ListOffsetsPartition()
                                .setPartitionIndex(one.partition())
                                .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP))));
    }
}
