package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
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
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * X22: costly requests are answered, and the event loop serves another connection meanwhile. The measure is the
 * processor time of the loop between two answers to that connection, which a busy machine does not change.
 */
@Tag("cluster")
class LoopHoldTest {
    private static final long LONGEST_HOLD_MS = 50;
    private static final String TOPIC = "t";

    private static BrokerCluster cluster;
    private static int port;
    private static long loopThread;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new BrokerCluster(root, 1, 1, 30_000, Map.of("num.network.threads", "1"));
        GroupClients.createTopic(cluster, TOPIC, 1, 1);
        GroupClients.produce(cluster, TOPIC, 1, 0, 1);
        port = Integer.parseInt(cluster.bootstrap().replaceAll(".*:", ""));
        CompletableFuture<Long> thread = new CompletableFuture<>();
        cluster.onLoop(
                1, TOPIC, 0, host -> thread.complete(Thread.currentThread().getId()));
        loopThread = thread.get();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void metadataOfManyTopics() throws IOException {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(rows(50_000, i -> new MetadataRequestData.MetadataRequestTopic().setName("t" + i)));
        assertThat(answer(request, 9).errorCounts()).containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 50_000);
    }

    @Test
    void smallRequestThatRepeatsATopic() throws IOException {
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection(2_000);
        rows(900, i -> new OffsetForLeaderTopic()).forEach(topics::add);
        AbstractResponse response = answer(new OffsetForLeaderEpochRequestData().setTopics(topics), 4);
        assertThat(((OffsetsForLeaderEpochResponse) response).data().topics().size())
                .isEqualTo(900);
    }

    @Test
    void listOffsetsThatRepeatsAPartition() throws IOException {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(TOPIC)
                        .setPartitions(rows(100_000, i -> new ListOffsetsPartition().setTimestamp(-1)))));
        assertThat(answer(request, 1).errorCounts()).containsExactly(Map.entry(Errors.NONE, 100_000));
    }

    @Test
    void producersOfAPartitionAreDescribedOnce() throws IOException {
        DescribeProducersRequestData request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(TOPIC)
                        .setPartitionIndexes(Collections.nCopies(200_000, 0)));
        assertThat(answer(request, 0).errorCounts()).containsExactly(Map.entry(Errors.NONE, 1));
    }

    @Test
    void fetchOfFarMorePartitionsThanExist() throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(rows(100_000, i -> new FetchRequestData.FetchPartition().setPartition(i)))));
        assertThat(answer(request, 11).errorCounts()).containsOnlyKeys(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void fetchOfTopicsThatCollide() throws IOException {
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
    void produceToTopicsThatCollide() throws IOException {
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) 1)
                .setTopicData(new ProduceRequestData.TopicProduceDataCollection(2_000));
        rows(700, i -> new TopicProduceData().setName(colliding(i))).forEach(request.topicData()::add);
        assertThat(((ProduceResponse) answer(request, 9)).data().responses().size())
                .isEqualTo(700);
    }

    @Test
    void batchesThatAreCostlyToValidateAreAppendedInOrder() throws IOException {
        send(produce(List.of(gzip(1), gzip(1))), 9);
        List<Long> offsets = ((ProduceResponse) answer(produce(List.of(gzip(400_000), gzip(1), gzip(400_000))), 9))
                .data().responses().iterator().next().partitionResponses().stream()
                        .map(row -> row.baseOffset())
                        .toList();
        long first = offsets.get(0);
        assertThat(offsets).containsExactly(first, first + 400_000, first + 400_001);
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

    private static AbstractResponse answer(ApiMessage data, int version) throws IOException {
        try (RawClient other = new RawClient(port)) {
            other.call(new ApiVersionsRequest.Builder().build());
            long before = loopMs();
            long longest = 0;
            CompletableFuture<AbstractResponse> response = CompletableFuture.supplyAsync(() -> send(data, version));
            for (boolean last = false; !last; ) {
                last = response.isDone();
                other.call(new ApiVersionsRequest.Builder().build());
                long now = loopMs();
                longest = Math.max(longest, now - before);
                before = now;
            }
            assertThat(longest).as("longest hold of the loop, ms").isLessThanOrEqualTo(LONGEST_HOLD_MS);
            return response.join();
        }
    }

    private static long loopMs() {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(loopThread) / 1_000_000;
    }
}
