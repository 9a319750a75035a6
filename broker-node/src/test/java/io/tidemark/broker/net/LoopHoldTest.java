package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.BrokerCluster;
import io.tidemark.broker.app.GroupClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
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
 * Costly requests are answered, and the event loop can serve other connections meanwhile (X22). The measure is the
 * processor time of the loop ({@link LoopProbe}), which a busy machine hardly changes.
 */
@Tag("cluster")
class LoopHoldTest {
    private static final long LONGEST_HOLD_MS = 50;
    private static final String TOPIC = "t";
    private static final int WIDE = 4_000;

    private static BrokerCluster cluster;
    private static int port;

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
    void smallRequestThatRepeatsATopic() {
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection(2_000);
        rows(900, i -> new OffsetForLeaderTopic()).forEach(topics::add);
        AbstractResponse response = answer(new OffsetForLeaderEpochRequestData().setTopics(topics), 4);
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
        assertThat(answer(request, 1).errorCounts()).containsExactly(Map.entry(Errors.NONE, 100_000));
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

    @Test
    void fetchOfTopicsThatCollide() {
        FetchRequestData request = new FetchRequestData()
                .setTopics(rows(
                        4_000,
                        i -> new FetchRequestData.FetchTopic()
                                .setTopic(colliding(i))
                                .setPartitions(List.of(new FetchRequestData.FetchPartition()))));
        send(request, 11); // loads and compiles the code that the loop runs
        assertThat(answer(request, 11).errorCounts()).containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 4_000);
    }

    @Test
    void produceToTopicsThatCollide() {
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) 1)
                .setTopicData(new ProduceRequestData.TopicProduceDataCollection(2_000));
        rows(700, i -> new TopicProduceData().setName(colliding(i))).forEach(request.topicData()::add);
        assertThat(((ProduceResponse) answer(request, 9)).data().responses().size())
                .isEqualTo(700);
    }

    @Test
    void batchesThatAreCostlyToValidateAreAppendedInOrder() {
        send(produce(List.of(gzip(1), gzip(1))), 9);
        List<Long> offsets = ((ProduceResponse) answer(produce(List.of(gzip(400_000), gzip(1), gzip(400_000))), 9))
                .data().responses().iterator().next().partitionResponses().stream()
                        .map(row -> row.baseOffset())
                        .toList();
        long first = offsets.get(0);
        assertThat(offsets).containsExactly(first, first + 400_000, first + 400_001);
    }

    @Test
    void produceAndFetchOfThousandsOfPartitions() {
        MemoryRecords batch = plain(1, RecordBatch.NO_TIMESTAMP);
        assertThat(answer(WideRequests.produce(-1, WIDE, i -> batch), 9).errorCounts())
                .isEqualTo(Map.of(Errors.NONE, WIDE));
        FetchResponse response = (FetchResponse) answer(WideRequests.fetch(WIDE, 1), 11);
        assertThat(response.data().responses().get(0).partitions())
                .hasSize(WIDE)
                .filteredOn(row -> row.records().sizeInBytes() > 0)
                .hasSizeGreaterThanOrEqualTo(WIDE - 100); // Another test writes larger batches to the first 100.
    }

    @Test
    void listOffsetsOfThousandsOfPartitions() {
        assertThat(answer(latestOffsets(), 1).errorCounts()).isEqualTo(Map.of(Errors.NONE, WIDE));
    }

    /** Records without a timestamp need Kafka's validator. */
    @ParameterizedTest
    @ValueSource(longs = {1, RecordBatch.NO_TIMESTAMP})
    void largestProduce(long timestamp) {
        MemoryRecords batch = plain(9_000, timestamp);
        assertThat(100 * batch.sizeInBytes()).isBetween(90 << 20, 100 << 20);
        assertThat(answer(WideRequests.produce(-1, 100, i -> batch), 9).errorCounts())
                .isEqualTo(Map.of(Errors.NONE, 100));
    }

    @Test
    void markersForThousandsOfPartitions() {
        WritableTxnMarker marker = new WritableTxnMarker()
                .setTopics(List.of(new WritableTxnMarkerTopic()
                        .setName(WideRequests.TOPIC)
                        .setPartitionIndexes(rows(WIDE, i -> i))));
        assertThat(answer(new WriteTxnMarkersRequestData().setMarkers(List.of(marker)), 1)
                        .errorCounts())
                .isEqualTo(Map.of(Errors.NONE, WIDE));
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

    /** "Aa" and "BB" have the same hash code. */
    private static String colliding(int number) {
        return Integer.toBinaryString(1 << 13 | number).replace("0", "Aa").replace("1", "BB");
    }

    private static <T> List<T> rows(int count, IntFunction<T> row) {
        return IntStream.range(0, count).mapToObj(row).toList();
    }

    private static AbstractResponse send(ApiMessage data, int version) {
        short at = (short) version;
        AbstractRequest request = AbstractRequest.parseRequest(
                        ApiKeys.forId(data.apiKey()), at, MessageUtil.toByteBufferAccessor(data, at))
                .request;
        try (RawClient client = new RawClient(port)) {
            return client.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static AbstractResponse answer(ApiMessage data, int version) {
        LoopProbe probe = LoopProbe.start(cluster, TOPIC);
        AbstractResponse response = send(data, version);
        assertThat(probe.end()).as("longest hold of the loop, ms").isLessThanOrEqualTo(LONGEST_HOLD_MS);
        return response;
    }
}
