package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.model.TopicId;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Costly requests are answered, and the event loop can serve other connections meanwhile (X22). The tests count the
 * work of each turn ({@link LoopProbe}); {@link BusyLoopTest} shows that a loop reads its sockets between long turns.
 * Probes in hash tables and the validation of records allocate nothing, so those tests check that the loop passes the
 * work on.
 */
@Tag("cluster")
class LoopHoldTest {
    /** Enough to parse or to encode the 10,000 partitions that a loop may handle at once. */
    private static final long MOST_ALLOCATED_BYTES = 4 << 20;
    /** A slice ends with the batch that takes it to 2 MiB, and a batch has at most 1 MiB. */
    private static final long MOST_WRITTEN_BYTES = 3 << 20;

    private static final String TOPIC = "t";
    private static final int WIDE = 4_000;

    private static BrokerCluster cluster;
    private static int port;

    /** The largest counts of a turn during the last request that was counted. */
    private LoopProbe.Work most;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new BrokerCluster(root, 1, 1, Map.of("num.network.threads", "1"));
        GroupClients.createTopic(cluster, TOPIC, 1, 1);
        GroupClients.produce(cluster, TOPIC, 1, 0, 1);
        port = Integer.parseInt(cluster.bootstrap().replaceAll(".*:", ""));
        try (Admin admin = GroupClients.admin(cluster)) {
            admin.createTopics(List.of(new NewTopic(WideRequests.TOPIC, WIDE, (short) 1)))
                    .all()
                    .get();
        }
        Awaitility.await("all logs are open")
                .atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(send(latestOffsets(), 1).errorCounts()).containsOnlyKeys(Errors.NONE));
        // The first batch of a log waits for the disk (R5.24), and a marker would wait for only a second (R5.11).
        MemoryRecords first = plain(1, RecordBatch.NO_TIMESTAMP);
        assertThat(send(WideRequests.produce(-1, WIDE, i -> first), 9).errorCounts())
                .isEqualTo(Map.of(Errors.NONE, WIDE));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void metadataOfManyTopics() {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(rows(50_000, i -> new MetadataRequestData.MetadataRequestTopic().setName("t" + i)));
        assertThat(answer(request, 9).errorCounts()).containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 50_000);
    }

    @Test
    void smallRequestThatRepeatsATopic() throws InvalidFrameException {
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection(2_000);
        rows(900, i -> new OffsetForLeaderTopic()).forEach(topics::add);
        ApiMessage request = new OffsetForLeaderEpochRequestData().setTopics(topics);
        assertThat(isParsedOnTheLoop(request, 4)).isFalse();
        AbstractResponse response = answer(request, 4);
        assertThat(((OffsetsForLeaderEpochResponse) response).data().topics().size())
                .isEqualTo(900);
    }

    @Test
    void listOffsetsThatRepeatsAPartition() {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(TOPIC)
                        .setPartitions(rows(100_000, i -> new ListOffsetsPartition().setTimestamp(-1)))));
        assertThat(secondAnswer(request, 1).errorCounts()).containsExactly(Map.entry(Errors.NONE, 100_000));
    }

    @Test
    void producersOfAPartitionAreDescribedOnce() {
        DescribeProducersRequestData request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(TOPIC)
                        .setPartitionIndexes(Collections.nCopies(200_000, 0)));
        assertThat(answer(request, 0).errorCounts()).containsExactly(Map.entry(Errors.NONE, 1));
    }

    @Test
    void fetchOfFarMorePartitionsThanExist() {
        FetchRequestData request = new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(rows(100_000, i -> new FetchRequestData.FetchPartition().setPartition(i)))));
        assertThat(answer(request, 11).errorCounts()).containsOnlyKeys(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /**
     * A hash table keeps colliding keys in a tree if they have an order. {@link CollidingFetchBench} measures the gain.
     */
    @Test
    void fetchOfTopicsThatCollide() {
        List<FetchSession.Name> names =
                rows(4_000, i -> new FetchSession.Name(TopicId.ZERO, WideRequests.colliding(i), 0));
        assertThat(new TreeSet<>(names)).hasSameSizeAs(names);

        FetchRequestData request = WideRequests.fetchOfTopics(4_000, WideRequests::colliding);
        assertThat(secondAnswer(request, 11).errorCounts()).containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 4_000);
        assertThat(most.refusedReads()).as("partitions read in one turn").isEqualTo(Slices.ROWS);
    }

    @Test
    void produceToTopicsThatCollide() throws InvalidFrameException {
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) 1)
                .setTopicData(new ProduceRequestData.TopicProduceDataCollection(2_000));
        rows(700, i -> new TopicProduceData().setName(WideRequests.colliding(i)))
                .forEach(request.topicData()::add);
        assertThat(isParsedOnTheLoop(request, 9)).isFalse();
        assertThat(((ProduceResponse) answer(request, 9)).data().responses().size())
                .isEqualTo(700);
    }

    @Test
    void batchesThatAreCostlyToValidateAreAppendedInOrder() {
        send(produce(List.of(gzip(1), gzip(1))), 9);
        Map<Long, Long> before = allocatedByValidators();
        List<Long> offsets = ((ProduceResponse) answer(produce(List.of(gzip(400_000), gzip(1), gzip(400_000))), 9))
                .data().responses().iterator().next().partitionResponses().stream()
                        .map(row -> row.baseOffset())
                        .toList();
        long first = offsets.get(0);
        assertThat(offsets).containsExactly(first, first + 400_000, first + 400_001);
        assertValidatorsWorkedSince(before);
    }

    @Test
    void produceAndFetchOfThousandsOfPartitions() {
        for (long timestamp : List.of(1L, RecordBatch.NO_TIMESTAMP)) {
            MemoryRecords batch = plain(1, timestamp);
            assertThat(answer(WideRequests.produce(-1, WIDE, i -> batch), 9).errorCounts())
                    .isEqualTo(Map.of(Errors.NONE, WIDE));
        }
        FetchResponse response = (FetchResponse) secondAnswer(WideRequests.fetch(WIDE, 1), 11);
        assertThat(response.data().responses().get(0).partitions())
                .hasSize(WIDE)
                .filteredOn(row -> row.records().sizeInBytes() > 0)
                .hasSizeGreaterThanOrEqualTo(WIDE - 100); // Another test writes larger batches to the first 100.
    }

    @Test
    void listOffsetsOfThousandsOfPartitions() {
        assertThat(secondAnswer(latestOffsets(), 1).errorCounts()).isEqualTo(Map.of(Errors.NONE, WIDE));
    }

    /** Records without a timestamp need Kafka's validator. */
    @ParameterizedTest
    @ValueSource(longs = {1, RecordBatch.NO_TIMESTAMP})
    void largestProduce(long timestamp) {
        MemoryRecords batch = plain(9_000, timestamp);
        assertThat(100 * batch.sizeInBytes()).isBetween(90 << 20, 100 << 20);
        send(WideRequests.produce(-1, 3, i -> batch), 9);
        Map<Long, Long> before = allocatedByValidators();
        assertThat(answer(WideRequests.produce(-1, 100, i -> batch), 9).errorCounts())
                .isEqualTo(Map.of(Errors.NONE, 100));
        if (timestamp == RecordBatch.NO_TIMESTAMP) {
            assertValidatorsWorkedSince(before);
        } else {
            assertThat(most.writtenBytes()).as("bytes written in one turn").isBetween(1L, MOST_WRITTEN_BYTES);
        }
    }

    @Test
    void markersForThousandsOfPartitions() {
        WritableTxnMarker marker = new WritableTxnMarker()
                .setTopics(List.of(new WritableTxnMarkerTopic()
                        .setName(WideRequests.TOPIC)
                        .setPartitionIndexes(rows(WIDE, i -> i))));
        assertThat(secondAnswer(new WriteTxnMarkersRequestData().setMarkers(List.of(marker)), 1)
                        .errorCounts())
                .isEqualTo(Map.of(Errors.NONE, WIDE));
        assertThat(most.writes()).as("markers in one turn").isBetween(1L, 64L);
    }

    private static ListOffsetsRequestData latestOffsets() {
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(WideRequests.TOPIC)
                        .setPartitions(rows(
                                WIDE,
                                i -> new ListOffsetsPartition()
                                        .setPartitionIndex(i)
                                        .setTimestamp(-1)))));
    }

    private static MemoryRecords plain(int records, long timestamp) {
        return MemoryRecords.withRecords(
                Compression.NONE,
                rows(records, i -> new SimpleRecord(timestamp, new byte[100])).toArray(SimpleRecord[]::new));
    }

    private static ProduceRequestData produce(List<MemoryRecords> batches) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(
                                rows(batches.size(), i -> new PartitionProduceData().setRecords(batches.get(i)))));
        return request;
    }

    private static MemoryRecords gzip(int records) {
        MemoryRecordsBuilder batch = MemoryRecords.builder(
                ByteBuffer.allocate(1 << 20), Compression.gzip().build(), TimestampType.CREATE_TIME, 0);
        for (int i = 0; i < records; i++) {
            batch.append(1, null, (byte[]) null);
        }
        return batch.build();
    }

    private static <T> List<T> rows(int count, IntFunction<T> row) {
        return IntStream.range(0, count).mapToObj(row).toList();
    }

    private static AbstractRequest request(ApiMessage data, int version) {
        short at = (short) version;
        return AbstractRequest.parseRequest(
                        ApiKeys.forId(data.apiKey()), at, MessageUtil.toByteBufferAccessor(data, at))
                .request;
    }

    private static AbstractResponse send(ApiMessage data, int version) {
        try (RawClient client = new RawClient(port)) {
            return client.patient().call(request(data, version));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For a request that the loop handles itself. The first one also allocates for the classes that it loads. */
    private AbstractResponse secondAnswer(ApiMessage data, int version) {
        send(data, version);
        return answer(data, version);
    }

    private AbstractResponse answer(ApiMessage data, int version) {
        LoopProbe probe = LoopProbe.start(cluster.loopOf(1, TOPIC, 0));
        AbstractResponse response = send(data, version);
        most = probe.end();
        assertThat(most.allocatedBytes()).as("bytes allocated in one turn").isBetween(1L, MOST_ALLOCATED_BYTES);
        // Writes that return from another thread may share a turn with the next slice.
        assertThat(most.writes()).as("writes in one turn").isLessThanOrEqualTo(2 * Slices.ROWS);
        return response;
    }

    private static boolean isParsedOnTheLoop(ApiMessage data, int version) throws InvalidFrameException {
        byte[] frame = SampleRequests.bytes(ApiKeys.forId(data.apiKey()), (short) version, 0, data);
        return RequestParser.parseIfQuick(ByteBuffer.wrap(frame)) != null;
    }

    private static void assertValidatorsWorkedSince(Map<Long, Long> before) {
        assertThat(allocatedByValidators().entrySet())
                .as("bytes allocated by the validation threads")
                .anyMatch(thread -> thread.getValue() > before.getOrDefault(thread.getKey(), 0L));
    }

    /** Returns the bytes that each thread for slow validations has allocated, by the thread's id. */
    private static Map<Long, Long> allocatedByValidators() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("validation"))
                .collect(Collectors.toMap(
                        Thread::threadId, thread -> threads.getThreadAllocatedBytes(thread.threadId())));
    }
}
