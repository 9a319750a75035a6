package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.RawClient;
import io.tidemark.node.TestWaits;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Plays clients that come to one broker once and never return. It speaks the protocol itself, because Kafka's clients would
 * need hours for so many. Each has a name of its own, so that whatever the broker keeps by name grows.
 */
public record PassingClients(int port, TopicDescription topic) {
    private static final int THREADS = 8;
    private static final int SESSION_MS = 2_000;

    /** The visit of the client with this number. */
    interface Visit {
        void make(RawClient client, int number) throws IOException;
    }

    interface Work {
        void run() throws Exception;
    }

    /** Runs each work on a thread of its own, and waits for all. */
    static void together(List<Work> works) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<Object>> all = works.stream()
                    .map(work -> threads.submit(() -> {
                        work.run();
                        return null;
                    }))
                    .toList();
            for (Future<Object> one : all) {
                one.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Makes the visits with these numbers, over a few connections. */
    void visit(int first, int count, Visit visit) throws Exception {
        AtomicInteger next = new AtomicInteger(first);
        together(Collections.nCopies(THREADS, () -> {
            try (RawClient client = new RawClient(port).patient()) {
                for (int number = next.getAndIncrement(); number < first + count; number = next.getAndIncrement()) {
                    visit.make(client, number);
                }
            }
        }));
    }

    /** Opens a connection of its own. Most end with a reset, because closed ones would use up the machine's ports. */
    void connect(RawClient unused, int number) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoLinger(number % 100 != 0, 0);
        try (RawClient client = new RawClient(socket)) {
            ApiVersionsRequest hello = new ApiVersionsRequest(
                    new ApiVersionsRequestData().setClientSoftwareName("client").setClientSoftwareVersion("v" + number),
                    (short) 3);
            RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, hello.version(), "client-" + number, 0);
            client.send(RawClient.frame(hello.serializeWithHeader(header)));
            assertThat(ByteBuffer.wrap(client.receive()).getShort(Integer.BYTES))
                    .as("the error")
                    .isZero();
        }
    }

    void produce(RawClient client, int number) throws IOException {
        InitProducerIdResponseData producer = begin(client, null);
        write(
                client,
                null,
                topic,
                number,
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producer.producerId(), producer.producerEpoch(), 0, record()));
    }

    /** Commits or aborts one transaction, or leaves it to time out. */
    void transact(RawClient client, int number) throws IOException {
        String id = "transaction-" + number;
        InitProducerIdResponseData producer = begin(client, id);
        write(
                client,
                id,
                topic,
                number,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer.producerId(), producer.producerEpoch(), 0, record()));
        if (number % 100 != 0) {
            EndTxnRequestData end = new EndTxnRequestData()
                    .setTransactionalId(id)
                    .setProducerId(producer.producerId())
                    .setProducerEpoch(producer.producerEpoch())
                    .setCommitted(number % 10 != 0);
            insist(client, new EndTxnRequest.Builder(end, true).build());
        }
    }

    /** Commits an offset of a new group. Two of three groups then get a member of either protocol, which falls silent. */
    void join(RawClient client, int number) throws IOException {
        String group = "group-" + number;
        commit(client, group);
        if (number % 3 == 1) {
            JoinGroupRequestData join = new JoinGroupRequestData()
                    .setGroupId(group)
                    .setProtocolType("consumer")
                    .setSessionTimeoutMs(SESSION_MS)
                    .setRebalanceTimeoutMs(SESSION_MS);
            join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("range"));
            insist(client, new JoinGroupRequest(join, (short) 3));
        } else if (number % 3 == 2) {
            insist(client, joinOf(group, number, topic.name()));
        }
    }

    public static AbstractRequest joinOf(String group, int member, String topic) {
        ConsumerGroupHeartbeatRequestData beat = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member-" + member)
                .setRebalanceTimeoutMs(SESSION_MS)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
        return new ConsumerGroupHeartbeatRequest(beat, (short) 1);
    }

    void commit(RawClient client, String group) throws IOException {
        insist(client, commitOf(group, topic.name(), 1));
    }

    /** Commits the offset 0 for the first partitions of a topic. */
    public static AbstractRequest commitOf(String group, String topic, int partitions) {
        OffsetCommitRequestData commit = new OffsetCommitRequestData().setGroupId(group);
        commit.topics()
                .add(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(IntStream.range(0, partitions)
                                .mapToObj(number -> new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                        .setPartitionIndex(number))
                                .toList()));
        return new OffsetCommitRequest(commit, (short) 9);
    }

    static void fill(RawClient client, TopicDescription topic) throws IOException {
        write(client, null, topic, 0, MemoryRecords.withRecords(Compression.NONE, record()));
    }

    private static SimpleRecord record() {
        return new SimpleRecord(System.currentTimeMillis(), new byte[10]);
    }

    private static InitProducerIdResponseData begin(RawClient client, String transactionalId) throws IOException {
        return (InitProducerIdResponseData)
                insist(client, beginOf(transactionalId)).data();
    }

    public static AbstractRequest beginOf(String transactionalId) {
        InitProducerIdRequestData request = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(30_000);
        return new InitProducerIdRequest.Builder(request).build();
    }

    private static void write(
            RawClient client, String transactionalId, TopicDescription topic, int number, MemoryRecords records)
            throws IOException {
        insist(
                client,
                writeOf(
                        transactionalId,
                        topic.name(),
                        Map.of(number / 7 % topic.partitions().size(), records)));
    }

    static AbstractRequest writeOf(String transactionalId, String topic, Map<Integer, MemoryRecords> byPartition) {
        ProduceRequestData.TopicProduceData batches = new ProduceRequestData.TopicProduceData().setName(topic);
        byPartition.forEach((partition, records) -> batches.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records)));
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData().add(batches);
        return new ProduceRequest(request, (short) 12);
    }

    private static AbstractResponse insist(RawClient client, AbstractRequest request) throws IOException {
        AbstractResponse response = settled(client, request);
        assertThat(errors(response)).as("%s", response).isEmpty();
        return response;
    }

    /** Repeats a request while a leader or a coordinator is not ready. */
    static AbstractResponse settled(RawClient client, AbstractRequest request) throws IOException {
        AbstractResponse first = client.call(request);
        return isFinal(first)
                ? first
                : await(request.apiKey().name)
                        .atMost(TestWaits.PATIENCE)
                        .pollInSameThread()
                        .pollInterval(Duration.ofMillis(20))
                        .until(() -> client.call(request), PassingClients::isFinal);
    }

    public static boolean isFinal(AbstractResponse response) {
        List<Errors> errors = errors(response);
        return errors.isEmpty() || !errors.stream().allMatch(error -> error.exception() instanceof RetriableException);
    }

    public static List<Errors> errors(AbstractResponse response) {
        return response.errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .toList();
    }
}
