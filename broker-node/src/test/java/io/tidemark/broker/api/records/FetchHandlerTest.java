package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches of consumers and followers over real logs: the content and the time of the responses. */
@Tag("core")
class FetchHandlerTest extends HandDrivenBroker {
    @Test
    void recordsAppendedDuringALookAreNotMissed() throws IOException {
        TopicState topic = onTwoLoops();
        int[] there = onOtherLoop(topic);

        FakeCall waiting = fetch(topic, FetchMetadata.INITIAL, there[0], there[1]);
        turnOther(); // the look has found nothing
        send(topic, there[0]);
        turnOther(); // the record is written, and the reader is notified
        turn(); // the outcome of the look arrives together with the notification
        for (int i = 0; i < 4; i++) {
            turnOther();
            turn();
        }
        assertThat(waiting.answer)
                .as("the record is found without waiting for the time")
                .isDone();
        assertThat(((FetchResponse) waiting.answer.join())
                        .data()
                        .responses()
                        .get(0)
                        .partitions())
                .anyMatch(row -> row.records().sizeInBytes() > 0);
    }

    @Test
    void divergenceFoundForASupersededFetchGoesToTheNext() throws IOException {
        TopicState topic = onTwoLoops();
        int there = onOtherLoop(topic)[0];
        FakeCall first = fetchFrom(topic, FetchMetadata.INITIAL, FOR_EVER_MS, 7, there);
        for (int i = 0; i < 3 && !first.answer.isDone(); i++) {
            turnOther();
            turn();
        }
        int session = ((FetchResponse) first.answer.join()).sessionId();
        FakeCall asking = fetchFrom(topic, new FetchMetadata(session, 1), FOR_EVER_MS, 8, there);
        FakeCall second = fetchFrom(topic, new FetchMetadata(session, 2), 500, 8);
        assertThat(asking.answer).as("given up while the other loop looks").isDone();
        for (int i = 0; i < 3; i++) {
            turnOther();
            turn();
        }
        for (int i = 0; i < 3; i++) {
            turn();
            turnOther();
        }
        assertThat(row(second).divergingEpoch().endOffset())
                .as("the reader's log parts from ours")
                .isZero();
    }

    @Test
    void fetchBeforeThePartitionIsHostedStillWatchesIt() {
        TopicState topic = create("t", 1);
        FakeCall early = fetch(topic, FetchMetadata.INITIAL, 0);
        turn();
        assertThat(row(early).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        int session = ((FetchResponse) early.answer.join()).sessionId();

        publisher.publish(quorum.get());
        settle();
        FakeCall waiting = fetch(topic, FetchMetadata.newIncremental(session));
        turn();
        assertThat(waiting.answer).as("nothing to read yet").isNotDone();
        assertThat(produce(topic).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(waiting.answer).as("the record wakes the fetch").isDone();
        assertThat(row(waiting).records().sizeInBytes()).isPositive();
    }

    /**
     * A consumer that seeks back to the start of its last fetch has the same offset as before, so its next fetch does
     * not name the partition.
     */
    @Test
    void r4_31_recordsAreRepeatedUntilTheReaderSendsANewOffset() {
        TopicState topic = open("t");
        produce(topic);
        FakeCall first = fetch(topic, FetchMetadata.INITIAL, 0);
        int session = session(first);
        assertThat(row(first).records().sizeInBytes()).isPositive();

        FakeCall again = fetch(topic, new FetchMetadata(session, 1));
        assertThat(row(again).records().sizeInBytes()).isPositive();
        FakeCall further = fetchFrom(topic, new FetchMetadata(session, 2), FOR_EVER_MS, 1, 0);
        settle();
        assertThat(further.answer).as("it has read all there is").isNotDone();
        FakeCall idle = fetch(topic, new FetchMetadata(session, 3));
        settle();
        assertThat(idle.answer).as("nothing to tell it again").isNotDone();
    }

    @Test
    void r4_31_divergenceIsRepeatedUntilTheReaderSendsANewOffset() {
        TopicState topic = open("t");
        FakeCall first = fetchFrom(topic, FetchMetadata.INITIAL, FOR_EVER_MS, 7, 0);
        FakeCall again = fetchFrom(topic, new FetchMetadata(session(first), 1), FOR_EVER_MS, 7);
        assertThat(row(first).divergingEpoch().endOffset()).isZero();
        assertThat(row(again).divergingEpoch().endOffset()).isZero();
    }

    /** The first fetch that does not name the partition may have been sent before the records arrived. */
    @Test
    void r4_31_secondFetchWithoutThePartitionRepeatsItsRecords() {
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        TopicState topic = replicated("t", 1);
        send(topic, 0);
        settle();
        FakeCall first = follow(topic, FetchMetadata.INITIAL, 0, 0);
        assertThat(row(first).records().sizeInBytes()).isPositive();
        FakeCall crossing = follow(topic, new FetchMetadata(session(first), 1), 0);
        settle();
        assertThat(crossing.answer).isNotDone();
        FakeCall again = follow(topic, new FetchMetadata(session(first), 2), 0);
        assertThat(row(again).records().sizeInBytes()).isPositive();
    }

    private static final short BY_NAME = 12;

    /** A fetch from offset 0 of partition 0 of each topic, by a client that does not know topic ids. */
    private FakeCall fetchByName(FetchMetadata session, List<String> named, List<String> forgotten) {
        FetchRequestData data = new FetchRequestData()
                .setMaxWaitMs(FOR_EVER_MS)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setSessionId(session.sessionId())
                .setSessionEpoch(session.epoch())
                .setTopics(named.stream()
                        .map(topic -> new FetchRequestData.FetchTopic()
                                .setTopic(topic)
                                .setPartitions(
                                        List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20))))
                        .toList())
                .setForgottenTopicsData(forgotten.stream()
                        .map(topic -> new FetchRequestData.ForgottenTopic()
                                .setTopic(topic)
                                .setPartitions(List.of(0)))
                        .toList());
        FakeCall call = new FakeCall(new FetchRequest(data, BY_NAME));
        fetch.handle(call);
        return call;
    }

    /** Clients up to version 3.0 name a topic once, and continue after it was deleted and created again. */
    @Test
    void r4_33_sessionByNameContinuesWithARecreatedTopic() {
        produce(open("t"));
        FakeCall opening = fetchByName(FetchMetadata.INITIAL, List.of("t"), List.of());
        int session = session(opening);
        assertThat(row(opening).records().sizeInBytes()).isPositive();

        delete("t");
        publisher.publish(quorum.get());
        settle();
        FakeCall gone = fetchByName(new FetchMetadata(session, 1), List.of(), List.of());
        assertThat(row(gone).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());

        produce(open("t"));
        FakeCall anew = fetchByName(new FetchMetadata(session, 2), List.of(), List.of());
        assertThat(row(anew).records().sizeInBytes()).isPositive();
        FakeCall named = fetchByName(new FetchMetadata(session, 3), List.of("t"), List.of());
        assertThat(row(named).records().sizeInBytes()).isPositive();
        assertThat(response(named).data().responses()).hasSize(1);

        delete("t");
        FakeCall forgotten = fetchByName(new FetchMetadata(session, 4), List.of(), List.of("t"));
        assertThat(response(forgotten).data().responses()).isEmpty();
    }

    @Test
    void r4_33_waitingReaderIsNotifiedOfTopicDeletion() {
        open("t");
        FakeCall opening = fetchByName(FetchMetadata.INITIAL, List.of("t"), List.of());
        assertThat(opening.answer).isNotDone();
        delete("t");
        publisher.publish(quorum.get());
        settle();
        assertThat(row(opening).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    /**
     * The metadata of the reader may be newer than this broker's. The reader does not name the topic again, since its
     * offset is unchanged.
     */
    @Test
    void r4_33_fetchBeforeTopicCreationLaterReadsTheTopic() {
        quorum.stopFeed();
        TopicState topic = topicToCome();
        FakeCall byId = fetch(topic, FetchMetadata.INITIAL, 0);
        FakeCall byName = fetchByName(FetchMetadata.INITIAL, List.of("t"), List.of());
        assertThat(row(byId).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
        assertThat(row(byName).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());

        quorum.resumeFeed();
        publisher.publish(quorum.get());
        settle();
        produce(topic);
        assertThat(row(fetch(topic, new FetchMetadata(session(byId), 1)))
                        .records()
                        .sizeInBytes())
                .isPositive();
        assertThat(row(fetchByName(new FetchMetadata(session(byName), 1), List.of(), List.of()))
                        .records()
                        .sizeInBytes())
                .isPositive();
    }

    /** Has the same id as the first topic that a {@link FakeQuorum} will create. */
    private TopicState topicToCome() {
        ClusterImage before = quorum.get();
        FakeQuorum twin = new FakeQuorum();
        twin.register(1, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 1));
        for (FakeQuorum each : List.of(quorum, twin)) {
            each.submit(new QuorumCommand.CreateTopics(
                    List.of(new QuorumCommand.NewTopic("t", 1, 1, List.of(), Map.of())), false, "test"));
        }
        assertThat(quorum.get()).isSameAs(before);
        return twin.get().topic("t");
    }

    @Test
    void r4_33_sessionCannotMixTopicNamesAndIds() {
        TopicState topic = open("t");
        produce(topic);
        int session = session(fetchByName(FetchMetadata.INITIAL, List.of("t"), List.of()));
        FakeCall mixed = fetch(topic, new FetchMetadata(session, 1), 0);
        assertThat(response(mixed).error()).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }

    /** Found by the simulation (seed 403989): the follower stayed out of the ISR for good. */
    @Test
    void followerPositionIsRecordedEvenIfItsFetchIsSuperseded() {
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        TopicState topic = replicated("t", 2);
        send(topic, 0);
        send(topic, 1);
        settle();
        FakeCall opening = follow(topic, FetchMetadata.INITIAL, 0, 0, 1);
        settle();
        int session = ((FetchResponse) opening.answer.join()).sessionId();

        keepBusy(loop.host(new PartitionId(topic.id(), 0)));
        // the first partition is busy, and the next fetch names neither
        follow(topic, new FetchMetadata(session, 1), 1, 0, 1);
        follow(topic, new FetchMetadata(session, 2), 1);
        settle();
        nowMs += 500;
        settle();
        assertThat(LeaderProbe.known(loop.host(new PartitionId(topic.id(), 1)).replica()))
                .contains("2 at 1 ");
    }

    /** The follower gets no error, so it does not name the position again. In an idle partition it would leave the ISR. */
    @Test
    void followerPositionIsRecordedIfOnlyASupersededFetchWasRefused() throws IOException {
        onTwoLoops();
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        int session = session(follow(FetchMetadata.INITIAL, Map.of()));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("new", 8, 2, List.of(), Map.of())), false, "test"));
        TopicState topic = quorum.get().topic("new");
        int there = onOtherLoop(topic)[0];
        follow(topic, new FetchMetadata(session, 1), 0, there).connected = false;
        follow(topic, new FetchMetadata(session, 2), 0);
        turnOther(); // the partition is not hosted yet, and the refusal goes to the first loop

        publisher.publish(quorum.get());
        for (turnOther(); !blocking.isEmpty(); turnOther()) {
            blocking.poll().run();
        }
        turn(); // the refusal arrives, and the second fetch looks again
        turnOther();

        assertThat(LeaderProbe.known(partitions
                        .loop(1)
                        .host(new PartitionId(topic.id(), there))
                        .replica()))
                .contains("2 at 0 ");
    }

    /**
     * Found by the simulation (seed 404746): the follower never received the error, and so did not request the
     * partition again.
     */
    @Test
    void errorFoundForASupersededFetchGoesToTheNext() throws IOException {
        TopicState topic = onTwoLoops();
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        int session = session(follow(FetchMetadata.INITIAL, Map.of()));

        Map<TopicPartition, FetchRequest.PartitionData> rows = rows(topic, 0, onOtherLoop(topic)[0]);
        rows.put(
                new TopicPartition("nobody-knows", 3),
                new FetchRequest.PartitionData(new Uuid(5, 6), 0, 0, 1 << 20, Optional.of(0), Optional.of(0)));
        FakeCall asking = follow(new FetchMetadata(session, 1), rows);
        assertThat(asking.answer).as("it waits for the other loop").isNotDone();
        asking.connected = false;
        FakeCall next = follow(topic, new FetchMetadata(session, 2), 0);
        for (int i = 0; i < 3; i++) {
            turnOther();
            turn();
        }
        FetchResponseData.PartitionData refused = response(next).data().responses().stream()
                .filter(row -> row.topicId().equals(new Uuid(5, 6)))
                .flatMap(row -> row.partitions().stream())
                .findFirst()
                .orElseThrow();
        assertThat(refused.partitionIndex()).isEqualTo(3);
        assertThat(refused.errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
    }

    /** Only the first partition of a response may exceed its limit, as the batches of a throttled replica often do. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void r4_24_partitionsWithOversizedBatchesAreServedInTurn(boolean follower) {
        if (follower) {
            quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        }
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 3, follower ? 2 : 1, List.of(), Map.of())), false, "test"));
        publisher.publish(quorum.get());
        settle();
        TopicState topic = quorum.get().topic("t");
        for (int batch = 0; batch < 18; batch++) {
            send(topic, batch % 3);
        }
        settle();
        List<Integer> served = new ArrayList<>();
        List<Integer> moved = List.of(0, 1, 2);
        FetchMetadata session = FetchMetadata.INITIAL;

        for (int epoch = 1; epoch <= 6; epoch++) {
            Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
            for (int partition : moved) {
                long offset = Collections.frequency(served, partition);
                rows.put(
                        new TopicPartition("t", partition),
                        new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), offset, 0, 1, Optional.of(0)));
            }
            FakeCall call = follower ? follow(session, rows) : fetch(session, FOR_EVER_MS, rows);
            settle();
            moved = response(call).data().responses().get(0).partitions().stream()
                    .filter(row -> row.records().sizeInBytes() > 0)
                    .map(FetchResponseData.PartitionData::partitionIndex)
                    .toList();
            served.addAll(moved);
            session = new FetchMetadata(session(call), epoch);
        }

        assertThat(served).containsExactly(0, 1, 2, 0, 1, 2);
    }

    /** Creates a topic that broker 2 follows. */
    private TopicState replicated(String name, int partitions) {
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(name, partitions, 2, List.of(), Map.of())), false, "test"));
        publisher.publish(quorum.get());
        settle();
        return quorum.get().topic(name);
    }

    /** A fetch of broker 2 that names the given partitions with the given offset. */
    private FakeCall follow(TopicState topic, FetchMetadata session, long offset, int... named) {
        return follow(session, rows(topic, offset, named));
    }

    private static Map<TopicPartition, FetchRequest.PartitionData> rows(TopicState topic, long offset, int... named) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        for (int partition : named) {
            rows.put(
                    new TopicPartition(topic.name(), partition),
                    new FetchRequest.PartitionData(
                            KafkaIds.uuid(topic.id()), offset, 0, 1 << 20, Optional.of(0), Optional.of(0)));
        }
        return rows;
    }

    private FakeCall follow(FetchMetadata session, Map<TopicPartition, FetchRequest.PartitionData> rows) {
        FakeCall call = new FakeCall(FetchRequest.Builder.forReplica(
                        FETCH_VERSION, 2, quorum.get().broker(2).epoch(), 400, 1, rows)
                .metadata(session)
                .build(FETCH_VERSION));
        fetch.handle(call);
        return call;
    }

    /** The same happens when a disk fails and returns. */
    @Test
    void sessionHearsOfAReplicaThatHasLeftAndReturnedBetweenTwoFetches() {
        TopicState topic = open("t");
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        FakeCall opening = fetchFrom(topic, FetchMetadata.INITIAL, 0, 0, 0);
        settle();
        for (int broker : List.of(2, 1)) {
            quorum.apply(new MetadataRecord.PartitionChanged(
                    new PartitionId(topic.id(), 0),
                    broker,
                    List.of(broker),
                    null,
                    null,
                    null,
                    List.of(broker),
                    null,
                    null,
                    null,
                    null,
                    false,
                    null,
                    0));
            publisher.publish(quorum.get());
            settle();
        }
        FakeCall waiting = fetch(topic, FetchMetadata.newIncremental(session(opening)));
        settle();
        assertThat(waiting.answer).isNotDone();

        assertThat(produce(topic).errorCode()).isZero();

        assertThat(row(waiting).highWatermark()).isEqualTo(1);
    }
}
