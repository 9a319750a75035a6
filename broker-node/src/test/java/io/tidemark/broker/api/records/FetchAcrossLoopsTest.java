package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.StoreWaits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what a fetch of many partitions waits for: other loops, paused partitions, and the follower's next fetch. */
@Tag("cluster")
class FetchAcrossLoopsTest extends ManyLoopsBroker {
    private static final int MB = 1 << 20;

    private TopicState topic;
    private boolean follower;

    private void open(int loops, int count, boolean followed) throws IOException {
        restart(loops, LogSettings.DEFAULTS);
        follower = followed;
        if (followed) {
            quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        }
        topic = openTopic(count, followed ? 2 : 1);
    }

    private static List<Integer> first(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private FetchRequest request(
            FetchMetadata session, int waitMs, long offset, List<Integer> named, int rowBytes, int maxBytes) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        named.forEach(partition -> rows.put(
                new TopicPartition(topic.name(), partition),
                new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), offset, 0, rowBytes, Optional.of(0))));
        FetchRequest.Builder builder = follower
                ? FetchRequest.Builder.forReplica(
                        FETCH_VERSION, 2, quorum.get().broker(2).epoch(), waitMs, 1, rows)
                : FetchRequest.Builder.forConsumer(FETCH_VERSION, waitMs, 1, rows);
        return builder.metadata(session).setMaxBytes(maxBytes).build(FETCH_VERSION);
    }

    private FakeCall ask(FetchRequest request) {
        FakeCall call = new FakeCall(request);
        fetch.handle(call);
        return call;
    }

    private FakeCall ask(int session, int epoch, long offset, List<Integer> named) {
        return ask(request(new FetchMetadata(session, epoch), FOR_EVER_MS, offset, named, MB, MB));
    }

    /** Opens a session with the first partitions, which are empty, and then appends a record to each. */
    private int sessionWithNewRecords(int count) {
        FakeCall opening = ask(request(FetchMetadata.INITIAL, 0, 0, first(count), MB, MB));
        settle();
        first(count).forEach(partition -> send(topic, partition));
        settle();
        return session(opening);
    }

    private static List<PartitionData> rows(FakeCall call) {
        return response(call).data().responses().stream()
                .flatMap(one -> one.partitions().stream())
                .toList();
    }

    private static List<Integer> served(FakeCall call) {
        return rows(call).stream()
                .filter(row -> row.records().sizeInBytes() > 0)
                .map(PartitionData::partitionIndex)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void r4_25_fetchVisitsAllLoopsAtOnce(boolean followed) throws IOException {
        open(8, 40, followed);
        first(40).forEach(partition -> send(topic, partition));
        settle();
        handOffs = 0;

        FakeCall call = ask(request(FetchMetadata.INITIAL, FOR_EVER_MS, 0, first(40), 1_000, MB));
        round();

        assertThat(served(call)).isEqualTo(first(40));
        assertThat(handOffs).as("to each other loop, and back").isEqualTo(2 * 7);
    }

    /** Cold batches have one size, because no smaller one is loaded from the disk to fill the rest of a response. */
    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "8, false", "8, true"})
    void r4_25_responseHasWhatOneWalkInOrderFinds(int loops, boolean cold) throws IOException {
        restart(loops, cold ? LogSettings.DEFAULTS.withHotBytes(0) : LogSettings.DEFAULTS);
        topic = openTopic(24, 1);
        Random random = new Random(loops);
        List<List<Integer>> batches = new ArrayList<>();
        for (int partition : first(24)) {
            batches.add(new ArrayList<>());
            for (int left = random.nextInt(5); left > 0; left--) {
                byte[] value = new byte[cold ? 300 : random.nextInt(900)];
                MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value));
                batches.get(partition).add(batch.sizeInBytes());
                send(topic, partition, batch);
            }
        }
        settle();
        long sent = 0;

        for (int i = 0; i < 60; i++) {
            List<Integer> order = new ArrayList<>(first(24));
            Collections.shuffle(order, random);
            int rowBytes = 1 + random.nextInt(2_500);
            int maxBytes = 1 + random.nextInt(i % 2 == 0 ? 3_000 : 30_000);
            FakeCall call = ask(request(FetchMetadata.LEGACY, 0, 0, order, rowBytes, maxBytes));
            settle();

            List<Integer> expected = walk(order.stream().map(batches::get).toList(), rowBytes, maxBytes);
            assertThat(rows(call)).map(PartitionData::partitionIndex).isEqualTo(order);
            assertThat(rows(call)).map(row -> row.records().sizeInBytes()).isEqualTo(expected);
            sent += expected.stream().mapToInt(bytes -> bytes).sum();
        }

        assertThat(partitions.loops().stream()
                        .mapToLong(one -> one.tally("t").of(Counted.BYTES_OUT))
                        .sum())
                .as("only the bytes that were sent count for the topic")
                .isEqualTo(sent);
    }

    /** Returns the bytes that each partition gets, given the sizes of its batches. */
    private static List<Integer> walk(List<List<Integer>> partitions, int rowBytes, int maxBytes) {
        List<Integer> rows = new ArrayList<>();
        int total = 0;
        for (List<Integer> batches : partitions) {
            int row = 0;
            for (int batch : batches) {
                if (total > 0 && (row + batch > rowBytes || total + batch > maxBytes)) {
                    break;
                }
                row += batch;
                total += batch;
            }
            rows.add(row);
        }
        return rows;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void r4_25_fullResponseTakesFewVisits(boolean cold) throws IOException {
        restart(8, cold ? LogSettings.DEFAULTS.withHotBytes(0) : LogSettings.DEFAULTS);
        topic = openTopic(40, 1);
        first(120).forEach(batch -> send(topic, batch % 40));
        settle();

        FakeCall call = ask(request(FetchMetadata.LEGACY, 0, 0, first(40), 300, 1_000));
        first(8).forEach(visit -> round());

        assertThat(served(call)).isEqualTo(first(5));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "8, false", "8, true"})
    void r4_26_pausedPartitionHoldsUpNoOther(int loops, boolean followed) throws IOException {
        open(loops, 4, followed);
        int session = sessionWithNewRecords(4);
        keepBusy(host(topic, 0));
        keepBusy(host(topic, 2));

        FakeCall others = ask(session, 1, 0, first(4));
        rounds();
        assertThat(rows(others)).map(PartitionData::partitionIndex).containsExactlyInAnyOrder(1, 3);

        FakeCall resumed = ask(session, 2, 1, List.of(1, 3));
        rounds();
        assertThat(resumed.answer).isNotDone();
        blocking.remove().run();
        rounds();
        assertThat(served(resumed)).containsExactly(0);
    }

    @Test
    void r4_26_positionInAPausedPartitionIsRecordedWhenItResumes() throws IOException {
        open(8, 2, true);
        int session = sessionWithNewRecords(2);
        keepBusy(host(topic, 0));

        ask(session, 1, 1, first(2));
        rounds();
        assertThat(LeaderProbe.known(host(topic, 1).replica())).contains("2 at 1 ");
        settle();

        assertThat(LeaderProbe.known(host(topic, 0).replica())).contains("2 at 1 ");
    }

    @Test
    void r4_26_partitionThatPausesAgainAndAgainIsRead() throws IOException {
        open(8, 2, false);
        int session = sessionWithNewRecords(2);
        keepBusy(host(topic, 0));
        FakeCall call = ask(session, 1, 1, List.of(1));
        rounds();

        for (int pauses = 0; pauses < 2; pauses++) {
            keepBusy(host(topic, 0));
            blocking.remove().run();
            rounds();
        }

        assertThat(host(topic, 0).paused()).isTrue();
        assertThat(served(call)).containsExactly(0);
    }

    /** A response to a full request needs every row, and a mirror takes a missing one for "nothing has changed". */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void r4_26_readerThatNeedsEveryRowWaitsForAPausedPartition(boolean mirror) throws IOException {
        open(8, 2, false);
        int session = sessionWithNewRecords(2);
        keepBusy(host(topic, 0));
        FetchRequest request =
                request(mirror ? new FetchMetadata(session, 1) : FetchMetadata.INITIAL, 0, 0, first(2), MB, MB);
        if (mirror) {
            StoreWaits.askFor(request.data());
        }

        FakeCall call = ask(request);
        settle();

        assertThat(served(call)).containsExactlyInAnyOrder(0, 1);
    }

    /** A follower that opens many logs has a new position, and so a second request, whenever a response arrives. */
    @Test
    void r4_27_followerGetsRecordsAlthoughEachFetchIsFollowedByAnother() throws IOException {
        open(8, 24, true);
        int session = sessionWithNewRecords(8);
        FakeCall older = ask(session, 1, 0, List.of(8));

        FakeCall younger = ask(session, 2, 0, List.of(9));
        round();

        assertThat(served(older)).containsExactlyInAnyOrderElementsOf(first(8));
        ask(session, 3, 1, first(8));
        rounds();
        assertThat(response(younger).error()).isEqualTo(Errors.NONE);
        assertThat(first(8)).allMatch(partition -> host(topic, partition).highWatermark() == 1);
        assertThat(LeaderProbe.known(host(topic, 9).replica())).contains("2 at 0 ");
    }

    @Test
    void r4_27_fetchesOfAClosedSessionAreAllAnswered() throws IOException {
        open(8, 8, true);
        int session = sessionWithNewRecords(8);
        List<FakeCall> calls = IntStream.rangeClosed(1, 4)
                .mapToObj(epoch -> ask(session, epoch, 0, first(8)))
                .toList();

        FakeCall anew = ask(session, FetchMetadata.INITIAL_EPOCH, 0, first(8));
        rounds();

        assertThat(calls).allMatch(call -> served(call).isEmpty());
        assertThat(served(anew)).isEqualTo(first(8));
    }

    @Test
    void loopsTogetherCreateNoMoreLogsAtATimeThanOne() throws IOException {
        restart(8, LogSettings.DEFAULTS);
        create("large", 96);
        publisher.publish(quorum.get());

        rounds();

        assertThat(blocking).hasSize(16);
    }
}
