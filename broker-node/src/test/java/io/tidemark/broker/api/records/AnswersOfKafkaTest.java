package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Answers to Produce and Fetch that depend on the version or the timeout of the request. */
@Tag("core")
class AnswersOfKafkaTest extends HandDrivenBroker {
    @Test
    void r5_11_onlyReplicaAcknowledgesDespiteATimeoutOfZero() {
        TopicState topic = open("t");
        produce(topic);
        assertThat(produceAtOnce(9, Compression.NONE)).isEqualTo(Errors.NONE);
    }

    @Test
    void r5_11_timeoutOfZeroDoesNotWaitForAFollowerButAppends() {
        TopicState topic = replicated(1, 2);
        assertThat(produceAtOnce(9, Compression.NONE)).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(loop.host(new PartitionId(topic.id(), 0)).log().logEndOffset())
                .isOne();
    }

    @Test
    void r5_20_zstdNeedsVersionSeven() {
        open("t");
        assertThat(produceAtOnce(6, Compression.zstd().build())).isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(produceAtOnce(6, Compression.lz4().build())).isEqualTo(Errors.NONE);
        assertThat(produceAtOnce(7, Compression.zstd().build())).isEqualTo(Errors.NONE);
    }

    @Test
    void r5_13_fetchAtABrokerWithoutAReplicaNamesTheLeaderFromVersionSixteen() {
        TopicState topic = replicated(2);
        FakeCall named = fetchInEpoch(topic, 16, 0);
        assertThat(row(named).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(row(named).currentLeader().leaderId()).isEqualTo(2);
        assertThat(response(named).data().nodeEndpoints().find(2).port()).isEqualTo(2);
        assertThat(response(fetchInEpoch(topic, 15, 0)).data().nodeEndpoints()).isEmpty();
    }

    @Test
    void r5_13_fetchInAnOldEpochNamesTheLeader() {
        TopicState topic = replicated(2, 1);
        quorum.apply(new MetadataRecord.PartitionChanged(
                new PartitionId(topic.id(), 0), 1, null, null, null, null, null, null, null, null, null));
        publisher.publish(quorum.get());
        settle();
        FakeCall named = fetchInEpoch(topic, 16, 0);
        assertThat(row(named).errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
        assertThat(row(named).currentLeader().leaderId()).isOne();
        assertThat(row(named).currentLeader().leaderEpoch()).isOne();
    }

    @Test
    void r4_8_oldFetchGetsAStorageErrorThatItRetries() {
        TopicState topic = open("t");
        loop.host(new PartitionId(topic.id(), 0)).turn().failed(new IOException("the disk has failed"));
        assertThat(row(fetchInEpoch(topic, 5, -1)).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(row(fetchInEpoch(topic, 6, -1)).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
    }

    private TopicState replicated(Integer... replicas) {
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        TopicId id = new TopicId(5, 6);
        List<Integer> all = List.of(replicas);
        quorum.apply(
                new MetadataRecord.TopicCreated("t", id),
                new MetadataRecord.PartitionCreated(
                        PartitionState.created(new PartitionId(id, 0), all, all, all.get(0))));
        publisher.publish(quorum.get());
        settle();
        return quorum.get().topic("t");
    }

    private FakeCall fetchInEpoch(TopicState topic, int version, int leaderEpoch) {
        FetchRequest.PartitionData row =
                new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), 0, 0, 1 << 20, Optional.of(leaderEpoch));
        FakeCall call = new FakeCall(
                FetchRequest.Builder.forConsumer((short) version, 0, 1, Map.of(new TopicPartition("t", 0), row))
                        .build((short) version));
        fetch.handle(call);
        return call;
    }

    /** Produces to topic "t" with acks=all and a timeout of 0. */
    private Errors produceAtOnce(int version, Compression codec) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(0);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.withRecords(codec, new SimpleRecord(new byte[1]))))));
        FakeCall call = new FakeCall(new ProduceRequest(data, (short) version));
        produce.handle(call);
        settle();
        assertThat(call.answer).isDone();
        return call.answer.join().errorCounts().keySet().iterator().next();
    }
}
