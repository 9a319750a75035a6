package io.tidemark.broker.sim;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.node.KafkaIds;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/** Answers the requests for records and offsets as one broker of the {@link KafkaModel}. It keeps no fetch sessions. */
record KafkaAnswers(KafkaModel kafka, int broker, EventQueue queue) implements Side.Server {
    private static final int LONGEST_WAIT_MS = 200;

    @Override
    public void serve(AbstractRequest request, Consumer<AbstractResponse> answer) {
        if (request instanceof FetchRequest fetch) {
            boolean idle = fetch.data().topics().stream()
                    .allMatch(topic -> topic.partitions().stream().allMatch(row -> {
                        KafkaLog log = log(topic.topic(), row.partition());
                        return log != null && log.highWatermark <= row.fetchOffset();
                    }));
            queue.after(
                    idle ? Math.min(LONGEST_WAIT_MS, fetch.maxWait()) * 1000L : 0, () -> answer.accept(fetch(fetch)));
        } else if (request instanceof ListOffsetsRequest list) {
            answer.accept(offsets(list));
        } else {
            answer.accept(epochEnds((OffsetsForLeaderEpochRequest) request));
        }
    }

    private KafkaLog log(String topic, int partition) {
        return kafka.logs().stream()
                .filter(log -> log.records.topic.equals(topic))
                .skip(partition)
                .findFirst()
                .orElse(null);
    }

    private Errors error(KafkaLog log, int leaderEpoch) {
        if (log == null) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (leaderEpoch >= 0 && leaderEpoch != log.epoch) {
            return leaderEpoch < log.epoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
        }
        return log.leader == broker ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
    }

    private FetchResponse fetch(FetchRequest request) {
        FetchResponseData data = new FetchResponseData();
        for (FetchRequestData.FetchTopic topic : request.data().topics()) {
            var rows = new FetchResponseData.FetchableTopicResponse()
                    .setTopic(topic.topic())
                    .setTopicId(topic.topicId());
            data.responses().add(rows);
            for (FetchRequestData.FetchPartition asked : topic.partitions()) {
                KafkaLog log = log(topic.topic(), asked.partition());
                boolean unknownId = request.version() > 12
                        && (log == null
                                || !log.records.history.id().topicId().equals(KafkaIds.topicId(topic.topicId())));
                Errors error = unknownId ? Errors.UNKNOWN_TOPIC_ID : error(log, asked.currentLeaderEpoch());
                rows.partitions()
                        .add(
                                error == Errors.NONE
                                        ? read(log, asked)
                                        : FetchResponse.partitionResponse(asked.partition(), error));
            }
        }
        return FetchResponse.of(data);
    }

    private static FetchResponseData.PartitionData read(KafkaLog log, FetchRequestData.FetchPartition asked) {
        long offset = asked.fetchOffset();
        int epoch = asked.lastFetchedEpoch();
        EpochAndOffset end = log.endOf(epoch);
        if (offset < log.start || (epoch < 0 ? offset > log.end() : end.isUndefined())) {
            return FetchResponse.partitionResponse(asked.partition(), Errors.OFFSET_OUT_OF_RANGE);
        }
        var row = FetchResponse.partitionResponse(asked.partition(), Errors.NONE)
                .setHighWatermark(log.highWatermark)
                .setLogStartOffset(log.start);
        if (epoch >= 0 && (end.epoch() < epoch || end.offset() < offset)) {
            return row.setDivergingEpoch(
                    new FetchResponseData.EpochEndOffset().setEpoch(end.epoch()).setEndOffset(end.offset()));
        } else if (log.misleads) {
            log.misleads = false;
            row.setLogStartOffset(offset);
        }
        return row.setRecords(log.read(offset, asked.partitionMaxBytes()));
    }

    private ListOffsetsResponse offsets(ListOffsetsRequest request) {
        ListOffsetsResponseData data = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            var rows = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(topic.name());
            data.topics().add(rows);
            for (var asked : topic.partitions()) {
                KafkaLog log = log(topic.name(), asked.partitionIndex());
                Errors error = error(log, asked.currentLeaderEpoch());
                var row = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                        .setPartitionIndex(asked.partitionIndex())
                        .setErrorCode(error.code());
                if (error == Errors.NONE) {
                    row.setLeaderEpoch(log.epoch)
                            .setOffset(
                                    asked.timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP
                                            ? log.start
                                            : log.highWatermark);
                }
                rows.partitions().add(row);
            }
        }
        return new ListOffsetsResponse(data);
    }

    private OffsetsForLeaderEpochResponse epochEnds(OffsetsForLeaderEpochRequest request) {
        var data = new OffsetForLeaderEpochResponseData();
        for (var topic : request.data().topics()) {
            var rows = new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult().setTopic(topic.topic());
            data.topics().add(rows);
            for (var asked : topic.partitions()) {
                KafkaLog log = log(topic.topic(), asked.partition());
                Errors error = error(log, asked.currentLeaderEpoch());
                EpochAndOffset end = error == Errors.NONE ? log.endOf(asked.leaderEpoch()) : EpochAndOffset.UNDEFINED;
                rows.partitions()
                        .add(new OffsetForLeaderEpochResponseData.EpochEndOffset()
                                .setPartition(asked.partition())
                                .setErrorCode(error.code())
                                .setLeaderEpoch(end.epoch())
                                .setEndOffset(end.offset()));
            }
        }
        return new OffsetsForLeaderEpochResponse(data);
    }
}
