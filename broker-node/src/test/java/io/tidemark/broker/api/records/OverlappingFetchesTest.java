package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.FetchAhead;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.partition.traffic.AheadField;
import io.tidemark.broker.partition.traffic.OverlapFields;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A far follower keeps several fetches in flight, and the leader sends each record once (RK11, B50). The test is the follower. */
@Tag("core")
class OverlappingFetchesTest extends HandDrivenBroker {
    private static final long UNNAMED = -1;

    private TopicState topic;
    private int session;
    private int epoch;

    @BeforeEach
    void openSession() {
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 1, 2, List.of(), Map.of())), false, "test"));
        topic = quorum.get().topic("t");
        configure();
        write();
        session = session(follow(0, -1));
    }

    private void write() {
        send(topic, 0);
        settle();
    }

    /** @param inFlight -1 for a follower whose fetches do not overlap */
    private FakeCall follow(long offset, int inFlight) {
        return follow(offset, FetchAhead.OFF, inFlight);
    }

    private FakeCall follow(long offset, long writtenEnd, int inFlight) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = offset == UNNAMED
                ? Map.of()
                : Map.of(
                        new TopicPartition("t", 0),
                        new FetchRequest.PartitionData(
                                KafkaIds.uuid(topic.id()), offset, 0, 1 << 20, Optional.of(0), Optional.of(0)));
        FetchRequest request = FetchRequest.Builder.forReplica(
                        FETCH_VERSION, 2, quorum.get().broker(2).epoch(), FOR_EVER_MS, 1, rows)
                .metadata(new FetchMetadata(session, epoch++))
                .build(FETCH_VERSION);
        request.data()
                .topics()
                .forEach(named -> AheadField.add(named.partitions().getFirst(), writtenEnd));
        if (inFlight >= 0) {
            OverlapFields.addInFlight(request.data(), inFlight);
        }
        FakeCall call = new FakeCall(request);
        fetch.handle(call);
        settle();
        return call;
    }

    /** Returns the offsets of the records in the answer. */
    private static List<Long> offsets(FakeCall call) throws IOException {
        List<Long> offsets = new ArrayList<>();
        if (row(call).records() instanceof RegionRecords records) {
            RecordBytes.take(records).batches().forEach(batch -> offsets.add(batch.baseOffset()));
        }
        return offsets;
    }

    private long highWatermark() {
        return loop.host(topic.partition(0).id()).replica().highWatermark();
    }

    @Test
    void recordLeavesAtOnceThoughTheOneBeforeItIsNotAcknowledged() throws IOException {
        FakeCall spare = follow(UNNAMED, 1);
        write();

        assertThat(offsets(spare)).containsExactly(1L);
        assertThat(OverlapFields.offset(row(spare), 0)).isEqualTo(1);
        assertThat(highWatermark()).as("sending acknowledges nothing").isZero();
    }

    @Test
    void acknowledgementOfAPartCommitsThatPartAndRepeatsNothing() throws IOException {
        follow(UNNAMED, 1);
        write();

        FakeCall acknowledging = follow(1, 1);
        assertThat(highWatermark()).isEqualTo(1);
        assertThat(acknowledging.answer).isNotDone();

        write();
        assertThat(offsets(acknowledging)).containsExactly(2L);
    }

    @Test
    void recordsThatTheFollowerHasDroppedAreSentAgainAlsoUnderSteadyWrites() throws IOException {
        List<List<Long>> answers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            write();
            answers.add(offsets(follow(UNNAMED, 2)));
        }

        assertThat(answers).containsExactly(List.of(1L), List.of(2L), List.of(3L), List.of(0L, 1L, 2L, 3L, 4L));
    }

    @Test
    void followerThatReturnsToAnEarlierOffsetGetsTheRecordsFromThere() throws IOException {
        write();
        follow(1, 1);

        assertThat(offsets(follow(0, 1))).containsExactly(0L, 1L);
    }

    @Test
    void movedHighWatermarkIsToldWhenTheNextFetchArrives() {
        FakeCall acknowledging = follow(1, 1);
        follow(UNNAMED, 2);

        assertThat(row(acknowledging).highWatermark()).isEqualTo(1);
    }

    @Test
    void followerOutsideTheIsrGetsNothingUntilItHasAcknowledged() throws IOException {
        quorum.apply(new MetadataRecord.PartitionChanged(
                topic.partition(0).id(), null, List.of(1), null, null, null, null, null, null, null, null));
        // A fenced follower is not proposed for the ISR again.
        quorum.apply(new MetadataRecord.BrokerFenced(2, quorum.get().broker(2).epoch()));
        configure();

        FakeCall spare = follow(UNNAMED, 4);
        write();
        assertThat(spare.answer).isNotDone();

        assertThat(offsets(follow(1, 4))).containsExactly(1L);
    }

    @Test
    void acknowledgementThatCrossesAnAnswerRepeatsNothingForAFollowerThatFetchesAhead() throws IOException {
        write();
        write();
        assertThat(offsets(follow(1, 2, -1))).containsExactly(2L);

        FakeCall crossing = follow(2, 2, -1);
        assertThat(highWatermark()).isEqualTo(2);
        assertThat(crossing.answer).isNotDone();

        write();
        assertThat(offsets(crossing)).containsExactly(3L);
        assertThat(OverlapFields.offset(row(crossing), 2)).isEqualTo(3);
    }

    @Test
    void followerThatHasDroppedAnAnswerGetsItsRecordsAgainAtOnce() throws IOException {
        write();
        write();
        follow(1, 2, -1);

        assertThat(offsets(follow(2, FetchAhead.AGAIN, -1))).containsExactly(2L);
    }

    @Test
    void followerWhoseFetchesDoNotOverlapIsAnsweredFromItsOwnOffset() throws IOException {
        FakeCall next = follow(UNNAMED, -1);
        write();

        assertThat(offsets(next)).containsExactly(0L, 1L);
        assertThat(row(next).unknownTaggedFields()).isEmpty();
    }
}
