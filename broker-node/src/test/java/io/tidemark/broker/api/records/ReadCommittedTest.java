package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.health.BrokerMetrics;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.TransactionWrites;
import io.tidemark.broker.storage.directory.LogStartStore;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads a partition with read_committed (T3.11, T3.12), and damages its log (G3.12). It gets its batches as a follower
 * of broker 2.
 */
@Tag("core")
class ReadCommittedTest extends HandDrivenBroker {
    private static final long PRODUCER = 7;

    private final List<ByteBuffer> sent = new ArrayList<>();
    private TopicState topic;
    private PartitionId id;
    private FollowingPartition following;
    /** True if broker 2 answers a repair. */
    private boolean repairs;
    /** True if broker 2 answers that it cannot read the offset either. */
    private boolean damagedToo;

    @BeforeEach
    void follow() {
        loop.wire(partitions, new NoFetchers() {
            @Override
            public void start(FollowingPartition partition, int leader, int leaderEpoch) {
                following = partition;
            }

            @Override
            public void copy(PartitionId partition, int replica, int leaderEpoch, long offset, Consumer<Copy> then) {
                Copy otherwise = damagedToo ? Copy.NONE : null;
                then.accept(repairs ? new Copy(sent.get((int) offset), offset + 1, 0, Settlement.NONE) : otherwise);
            }
        });
        // There is no coordinator, so a leader's questions about its open transactions stay unanswered.
        new Transactions(new TransactionContext(
                1,
                TestBroker.LISTENER,
                TransactionSettings.DEFAULTS,
                1 << 20,
                quorum,
                partitions,
                null,
                image -> {},
                null,
                null,
                System::currentTimeMillis,
                () -> TrustedTime.at(System.currentTimeMillis()),
                () -> 0));
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 1, 2, List.of(), Map.of())), false, "test"));
        topic = quorum.get().topic("t");
        id = new PartitionId(topic.id(), 0);
        elect(2);
        configure("internal.segment.bytes", "1");
    }

    @Test
    void waitingFetchGetsNothingUntilTheMarkerIsReplicated() {
        replicate("data", "commit", "data");
        FakeCall waiting = read(2, FOR_EVER_MS);
        replicate("data");
        append("abort", 4);
        assertThat(waiting.answer).isNotDone();
        assertThat(host().stableOffset()).isEqualTo(2);

        answer(null, EpochAndOffset.UNDEFINED, 5);

        assertThat(words(waiting)).isEqualTo("records, stable 5 of 5, aborted [7@2]");
    }

    @Test
    void readUncommittedPassesTheStableOffsetAndLearnsIt() {
        replicate("data", "abort", "data");
        FakeCall call = fetchFrom(topic, FetchMetadata.INITIAL, 0, 2, 0);
        settle();
        assertThat(words(call)).isEqualTo("records, stable 2 of 3, aborted []");
    }

    @Test
    void errorRowHasTheStableOffset() {
        replicate("data", "commit", "data");
        FetchResponseData.PartitionData row = row(read(9, 0));
        assertThat(row.errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
        assertThat(row.lastStableOffset()).isEqualTo(2);
    }

    @Test
    void leaderLimitsFetchesAndListOffsets() {
        replicate("data", "abort", "data", "data");
        elect(1);
        configure();

        assertThat(words(read(0, 0))).isEqualTo("records, stable 2 of 4, aborted [7@0]");
        assertThat(words(read(2, 0))).isEqualTo("nothing, stable 2 of 4, aborted []");
        assertThat(offset(ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED))
                .isEqualTo(2);
        assertThat(offset(ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED))
                .isEqualTo(4);
        assertThat(offset(2, IsolationLevel.READ_COMMITTED)).isEqualTo(-1);
        assertThat(offset(2, IsolationLevel.READ_UNCOMMITTED)).isEqualTo(2);
    }

    /** T3.18. */
    @Test
    void stableOffsetIsNotBelowTheLogStart() {
        replicate("data", "data", "data");
        leaderStartsAt(2);
        assertThat(words(read(2, 0))).isEqualTo("nothing, stable 2 of 3, aborted []");
    }

    /** T3.9: no record arrives, so only the log start offset can end the wait. */
    @Test
    void waitingFetchLearnsThatItsOffsetIsDeleted() {
        replicate("data", "data");
        FakeCall waiting = read(0, FOR_EVER_MS);

        leaderStartsAt(1);

        assertThat(row(waiting).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }

    /** T3.18, TX24: the leader may not know the transaction, and then sends no marker. */
    @Test
    void followerServesTheRecordsBehindADeletedTransactionOnceItsLogStartIsDurable() {
        replicate("data", "plain");
        leaderStartsAt(1);
        FakeCall waiting = read(1, FOR_EVER_MS);
        assertThat(waiting.answer).isNotDone();

        nowMs += LogStartStore.GATHER_MS;
        settle();
        settle();

        assertThat(words(waiting)).isEqualTo("records, stable 2 of 2, aborted []");
    }

    private void leaderStartsAt(long logStart) {
        long end = sent.size();
        following.heard(new ReplicaEvent.FetchAnswered(
                1, end, ErrorCode.NONE, EpochAndOffset.UNDEFINED, end, logStart, List.of()));
        settle();
    }

    /** T3.15, T3.17, TX17. After a truncation only the index has the older aborted transactions. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortedTransactionsComeFromTheIndexOrFromTheSegments(boolean indexLost) throws IOException {
        replicate("data", "abort", "data", "commit");
        truncateLastBatch();
        assertThat(host().log().transactions().aborted().inMemory(0)).isFalse();
        if (indexLost) {
            index.deleteLog(id);
        }
        assertThat(words(read(0, 0))).isEqualTo("records, stable 2 of 3, aborted [7@0]");
    }

    /** G3.12: without the ABORT marker at offset 1, the COMMIT marker at 3 would seem to end the batch at 0. */
    @Test
    void recordsBeforeADamagedMarkerAreRefusedUntilTheRepair() throws IOException {
        replicate("data", "abort", "data", "commit", "data");
        replayWithoutOffsetOne();
        assertThat(row(read(0, 0)).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
        assertThat(words(read(2, 0))).isEqualTo("records, stable 4 of 4, aborted []");

        repairs = true;
        pass(2_000);

        assertThat(words(read(0, 0))).isEqualTo("records, stable 4 of 4, aborted [7@0]");
    }

    /** R5.38: the replica's producers lack the damaged batch, so it would take its retry for the next batch. */
    @Test
    void retryOfADamagedBatchIsRefusedUntilTheRepair() throws IOException {
        leadWithADamagedBatch();
        FakeCall early = send(topic, 0, idempotent(0, 1));
        settle();
        assertThat(host().log().logEndOffset()).isEqualTo(3);
        assertThat(early.answer.join().errorCounts()).containsOnlyKeys(Errors.NOT_ENOUGH_REPLICAS);

        repairs = true;
        pass(2_000);

        assertThat(produce(topic, idempotent(0, 1)).baseOffset()).isEqualTo(1);
        assertThat(host().log().logEndOffset()).isEqualTo(3);
    }

    /** R5.38: a replica that is silent may still have the batch. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void producersGoOnIfNoInSyncReplicaHasTheDamagedBatch(boolean answered) throws IOException {
        leadWithADamagedBatch();
        damagedToo = answered;
        pass(20_000);
        assertThat(host().replica().errorAtDamage(1)).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        send(topic, 0, idempotent(0, 1));
        settle();
        assertThat(host().log().logEndOffset()).isEqualTo(answered ? 4 : 3);
    }

    /** Without the marker at offset 1 an earlier transaction seems open, so the leader would write an ABORT marker. */
    @Test
    void markerIsRefusedWhileDamageHidesAnother() throws IOException {
        replicate("data", "abort", "plain", "plain");
        replayWithoutOffsetOne();
        elect(1);
        configure();
        List<ErrorCode> answers = new ArrayList<>();
        Marker commit = new Marker(new Producer(PRODUCER, (short) 1), true, 5, false, 9);
        host().transactions().marker(commit, TransactionWrites.CURRENT_EPOCH, answers::add);
        settle();
        assertThat(answers).containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(host().log().logEndOffset()).isEqualTo(3);
    }

    /** R5.38: without the segment, the producer states would lack its batch for good. */
    @Test
    void damagedBatchIsLeftToTheColdTierOnlyAfterTheRepair() throws IOException {
        replicate("idempotent", "idempotent", "plain", "plain");
        replayWithoutOffsetOne();
        answer(null, EpochAndOffset.UNDEFINED, 3);
        releaseTwoOffsets(1);
        assertThat(host().log().localStartOffset()).isEqualTo(1);

        repairs = true;
        pass(2_000);
        releaseTwoOffsets(2);

        assertThat(host().log().localStartOffset()).isEqualTo(2);
        assertThat(host().log().producers().get(PRODUCER).lastSequence()).isEqualTo(1);
    }

    private void releaseTwoOffsets(long commit) {
        host().pointer(new TierPointer(commit, "manifest", 0, 2, 2, 0, 1, 0, 0, Settlement.NONE, 0));
        pass(1);
    }

    private void leadWithADamagedBatch() throws IOException {
        replicate("idempotent", "idempotent", "plain", "plain");
        replayWithoutOffsetOne();
        elect(1);
        configure();
    }

    /** Damages the batch at offset 1, and makes the replica derive its producers from the log again. */
    private void replayWithoutOffsetOne() throws IOException {
        Path file;
        try (Stream<Path> files = Files.walk(root)) {
            file = files.filter(path -> path.endsWith("00000000000000000001.log"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
        index.deleteLog(id);
        truncateLastBatch();
    }

    private void pass(long ms) {
        nowMs += ms;
        settle();
        settle();
    }

    private static MemoryRecords idempotent(long offset, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                offset, Compression.NONE, PRODUCER, (short) 0, sequence, 0, new SimpleRecord(new byte[1]));
    }

    /** T2.26. */
    @Test
    void describeProducersHasTheCoordinatorEpoch() {
        replicate("data", "commit", "data");
        DescribeProducersRequestData request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName("t")
                        .setPartitionIndexes(List.of(0)));
        FakeCall call = new FakeCall(new DescribeProducersRequest.Builder(request).build());
        new DescribeProducersHandler(quorum, partitions).handle(call);
        settle();
        var response = ((DescribeProducersResponse) call.answer.join()).data();
        assertThat(response.topics().get(0).partitions().get(0).activeProducers())
                .map(producer -> producer.coordinatorEpoch() + " " + producer.currentTxnStartOffset())
                .containsExactly("5 2");
    }

    /** T3.14. The batches have timestamps of 1970. */
    @Test
    void metricsShowTheLagOfTheStableOffsetAndLateTransactions() {
        String late = "PartitionsWithLateTransactionsCount";
        replicate("data", "commit", "data", "data", "data");
        assertThat(metrics(1)).contains("LastStableOffsetLag 3", late + " 0");
        elect(1);
        configure();
        assertThat(metrics(1)).contains("LastStableOffsetLag 3", late + " 1");
        assertThat(metrics(System.currentTimeMillis())).contains(late + " 0");
    }

    private List<String> metrics(long transactionTimeoutMs) {
        List<String> values = new ArrayList<>();
        BrokerMetrics source = new BrokerMetrics(partitions, fetch, 60_000, transactionTimeoutMs);
        CompletableFuture<Void> collected = CompletableFuture.runAsync(
                () -> source.collect(metric -> values.add(metric.name().name() + " " + metric.value())), otherThread);
        while (!collected.isDone()) {
            loop.runOnce(new MonoTime(nowMs));
        }
        collected.join();
        return values;
    }

    /** Begins the next leader epoch; broker 2 leads in epoch 1. */
    private void elect(int leader) {
        quorum.apply(
                new MetadataRecord.PartitionChanged(id, leader, null, null, null, null, null, null, null, null, null));
    }

    private PartitionHost host() {
        return loop.host(id);
    }

    /** Appends a batch with one offset for each word, and raises the high watermark above it. */
    private void replicate(String... batches) {
        for (String batch : batches) {
            append(batch, sent.size() + 1);
        }
    }

    private void append(String batch, long highWatermark) {
        int offset = sent.size();
        sent.add(
                switch (batch) {
                    case "data" -> Batches.transactional(offset, 0, 1, PRODUCER, 0, offset);
                    case "idempotent" -> idempotent(offset, offset).buffer();
                    case "plain" -> Batches.batch(offset, 0, 1, offset);
                    default -> Batches.marker(offset, 0, PRODUCER, 0, batch.equals("commit"), 5);
                });
        answer(sent.get(offset), EpochAndOffset.UNDEFINED, highWatermark);
    }

    private void truncateLastBatch() {
        answer(null, new EpochAndOffset(0, sent.size() - 1), sent.size() - 1);
    }

    private void answer(ByteBuffer batch, EpochAndOffset diverging, long highWatermark) {
        long end = host().log().logEndOffset();
        List<ReplicaEvent.FetchedBatch> batches =
                batch == null ? List.of() : List.of(new ReplicaEvent.FetchedBatch(end, end, 0, 0, batch.limit()));
        following.fetched(
                new ReplicaEvent.FetchAnswered(1, end, ErrorCode.NONE, diverging, highWatermark, 0, batches),
                batch,
                0,
                () -> {});
        settle();
        settle();
    }

    private FakeCall read(long offset, int waitMs) {
        FetchRequest.PartitionData row =
                new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), offset, 0, 1 << 20, Optional.empty());
        FakeCall call = new FakeCall(
                FetchRequest.Builder.forConsumer(FETCH_VERSION, waitMs, 1, Map.of(new TopicPartition("t", 0), row))
                        .isolationLevel(IsolationLevel.READ_COMMITTED)
                        .metadata(FetchMetadata.INITIAL)
                        .build(FETCH_VERSION));
        fetch.handle(call);
        settle();
        settle();
        return call;
    }

    private static String words(FakeCall call) {
        FetchResponseData.PartitionData row = row(call);
        assertThat(Errors.forCode(row.errorCode())).isEqualTo(Errors.NONE);
        return (row.records().sizeInBytes() > 0 ? "records" : "nothing") + ", stable " + row.lastStableOffset() + " of "
                + row.highWatermark() + ", aborted "
                + row.abortedTransactions().stream()
                        .map(one -> one.producerId() + "@" + one.firstOffset())
                        .toList();
    }

    private long offset(long timestamp, IsolationLevel isolation) {
        FakeCall call = new FakeCall(ListOffsetsRequest.Builder.forConsumer(true, isolation)
                .setTargetTimes(List.of(new ListOffsetsTopic()
                        .setName("t")
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)))))
                .build());
        new ListOffsetsHandler(quorum, partitions).handle(call);
        settle();
        var response = ((ListOffsetsResponse) call.answer.join()).data();
        assertThat(response.topics().get(0).partitions().get(0).errorCode()).isZero();
        return response.topics().get(0).partitions().get(0).offset();
    }
}
