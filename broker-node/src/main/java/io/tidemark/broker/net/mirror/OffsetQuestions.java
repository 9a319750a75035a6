package io.tidemark.broker.net.mirror;

import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.model.EpochAndOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/**
 * Collects the questions for one broker of a source that no Fetch answers: where an epoch ends, and where a log starts
 * and ends. Each kind takes one request for all partitions. A partition that gets an error is looked up again.
 */
final class OffsetQuestions {
    /** A question, and its answer as far as it is known. */
    private static final class Open {
        final SourcePartition partition;
        final SourceQuestion question;
        EpochAndOffset epochEnd;
        long earliest = -1;
        long latest = -1;

        Open(SourcePartition partition, SourceQuestion question) {
            this.partition = partition;
            this.question = question;
        }
    }

    private final SourceLink link;
    private final SourceLeaders source;
    private final Consumer<SourcePartition> answered;
    private final Map<TopicPartition, Open> open = new LinkedHashMap<>();

    OffsetQuestions(SourceLink link, SourceLeaders source, Consumer<SourcePartition> answered) {
        this.link = link;
        this.source = source;
        this.answered = answered;
    }

    /** Must not be called while {@link #ask} is in progress. */
    void add(SourcePartition partition, SourceQuestion question) {
        open.put(partition.name, new Open(partition, question));
    }

    void remove(SourcePartition partition) {
        open.remove(partition.name);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Asks all questions and passes the answers on. Runs {@code then} afterwards, unless the link has failed. */
    void ask(Runnable then) {
        if (open.isEmpty()) {
            then.run();
            return;
        }
        Runnable confirm = () -> source.confirmIds(
                link, open.values().stream().map(one -> one.partition).toList(), () -> {
                    List.copyOf(open.values()).forEach(this::deliver);
                    then.run();
                });
        Runnable latest =
                () -> list(ListOffsetsRequest.LATEST_TIMESTAMP, (one, offset) -> one.latest = offset, confirm);
        askEpochEnds(() -> list(ListOffsetsRequest.EARLIEST_TIMESTAMP, (one, offset) -> one.earliest = offset, latest));
    }

    private void askEpochEnds(Runnable then) {
        var data = new OffsetForLeaderEpochRequestData().setReplicaId(OffsetsForLeaderEpochRequest.CONSUMER_REPLICA_ID);
        open.forEach((name, one) -> {
            if (one.question instanceof SourceQuestion.EpochEnd end) {
                if (data.topics().find(name.topic()) == null) {
                    data.topics().add(new OffsetForLeaderTopic().setTopic(name.topic()));
                }
                data.topics()
                        .find(name.topic())
                        .partitions()
                        .add(new OffsetForLeaderPartition()
                                .setPartition(name.partition())
                                .setCurrentLeaderEpoch(one.partition.leaderEpoch)
                                .setLeaderEpoch(end.epoch()));
            }
        });
        if (data.topics().isEmpty()) {
            then.run();
            return;
        }
        link.send(new OffsetsForLeaderEpochRequest(data, link.version(SourceLink.Api.EPOCH_ENDS)), response -> {
            for (var topic :
                    ((OffsetsForLeaderEpochResponse) response.body()).data().topics()) {
                for (var row : topic.partitions()) {
                    note(
                            topic.topic(),
                            row.partition(),
                            row.errorCode(),
                            one -> one.epochEnd = new EpochAndOffset(row.leaderEpoch(), row.endOffset()));
                }
            }
            then.run();
        });
    }

    private void list(long timestamp, ObjLongConsumer<Open> found, Runnable then) {
        Map<TopicPartition, ListOffsetsPartition> rows = new LinkedHashMap<>();
        open.forEach((name, one) -> {
            if (one.question instanceof SourceQuestion.Bounds) {
                rows.put(
                        name,
                        new ListOffsetsPartition()
                                .setPartitionIndex(name.partition())
                                .setCurrentLeaderEpoch(one.partition.leaderEpoch)
                                .setTimestamp(timestamp));
            }
        });
        if (rows.isEmpty()) {
            then.run();
            return;
        }
        ListOffsetsRequest request = ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(rows))
                .build(link.version(SourceLink.Api.LIST_OFFSETS));
        link.send(request, response -> {
            for (var topic : ((ListOffsetsResponse) response.body()).topics()) {
                for (var row : topic.partitions()) {
                    note(topic.name(), row.partitionIndex(), row.errorCode(), one -> found.accept(one, row.offset()));
                }
            }
            then.run();
        });
    }

    private void note(String topic, int partition, short error, Consumer<Open> answer) {
        Open one = open.get(new TopicPartition(topic, partition));
        if (one != null && error == Errors.NONE.code()) {
            answer.accept(one);
        } else if (one != null) {
            source.retry(one.partition, Errors.forCode(error));
        }
    }

    private void deliver(Open one) {
        SourcePartition partition = one.partition;
        remove(partition);
        if (one.epochEnd == null && (one.earliest < 0 || one.latest < 0)) {
            source.retry(partition, Errors.OFFSET_NOT_AVAILABLE);
            return;
        }
        answered.accept(partition);
        partition.recovered();
        if (one.question instanceof SourceQuestion.EpochEnd end) {
            partition.copy.epochEnded(end, one.epochEnd);
        } else {
            partition.copy.bounds(one.earliest, one.latest);
        }
    }
}
