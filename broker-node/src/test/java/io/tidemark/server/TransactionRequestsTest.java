package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.storage.log.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests about transactions that no correct client sends at will, written by hand. Broker 1 coordinates all
 * transactions, and broker 2 leads the partition.
 */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionRequestsTest {
    private static final String TOPIC = "t";
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final short OLD_PRODUCE = 11;
    private static final short NEW_PRODUCE = 12;

    private BrokerCluster cluster;
    private RawClient coordinator;
    private RawClient leader;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        cluster = new BrokerCluster(root, 1, 2, Map.of());
        try (TransactionClients clients = new TransactionClients(cluster)) {
            clients.create(new NewTopic("__transaction_state", Map.of(0, List.of(1))));
            clients.create(new NewTopic(TOPIC, Map.of(0, List.of(2))));
        }
        coordinator = connect(1);
        leader = connect(2);
        await().until(() -> init("first", Producer.NONE, 5).errorCode() == 0);
    }

    @AfterAll
    void stop() throws IOException {
        coordinator.close();
        leader.close();
        cluster.close();
    }

    private RawClient connect(int broker) throws IOException {
        return new RawClient(cluster.image().broker(broker).endpoints().get(0).port());
    }

    private InitProducerIdResponseData init(String id, Producer named, int version) throws IOException {
        InitProducerIdRequestData request = new InitProducerIdRequestData()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(60_000)
                .setProducerId(named.id())
                .setProducerEpoch(named.epoch());
        return (InitProducerIdResponseData) coordinator
                .call(new InitProducerIdRequest.Builder(request).build((short) version))
                .data();
    }

    private Producer init(String id) throws IOException {
        InitProducerIdResponseData given = init(id, Producer.NONE, 5);
        assertThat(given.errorCode()).isZero();
        return new Producer(given.producerId(), given.producerEpoch());
    }

    private static Set<Errors> errors(RawClient connection, AbstractRequest request) throws IOException {
        return connection.call(request).errorCounts().keySet();
    }

    private static AbstractRequest add(String id, Producer producer, int version, String... topics) {
        List<TopicPartition> partitions =
                Stream.of(topics).map(topic -> new TopicPartition(topic, 0)).toList();
        return AddPartitionsToTxnRequest.Builder.forClient(id, producer.id(), producer.epoch(), partitions)
                .build((short) version);
    }

    private static AbstractRequest end(String id, Producer producer, boolean commit, int version) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setCommitted(commit);
        return new EndTxnRequest.Builder(request, true).build((short) version);
    }

    private static AbstractRequest produce(String id, Producer producer, int sequence, short version) {
        return produce(
                id,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer.id(), producer.epoch(), sequence, new SimpleRecord(new byte[1])),
                version);
    }

    private static AbstractRequest produce(String id, MemoryRecords records, short version) {
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(id)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return new ProduceRequest(request, version);
    }

    @Test
    void tx4_writeWithoutAddingThePartitionIsRefused() throws IOException {
        Producer producer = init("forgetful");

        assertThat(errors(leader, produce("forgetful", producer, 0, OLD_PRODUCE)))
                .containsExactly(Errors.TRANSACTION_ABORTABLE);
        assertThat(errors(leader, produce("forgetful", producer, 0, (short) 10)))
                .containsExactly(Errors.INVALID_TXN_STATE);
        assertThat(errors(leader, produce("unknown", producer, 0, NEW_PRODUCE)))
                .containsExactly(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(errors(leader, produce(null, producer, 0, NEW_PRODUCE)))
                .containsExactly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    /** An answer for each repetition would take the loop quadratic time. */
    @Test
    void repeatedPartitionIsAnsweredOnce() throws IOException {
        String[] topics = Collections.nCopies(1_000, TOPIC).toArray(String[]::new);

        assertThat(coordinator.call(add("repeats", init("repeats"), 3, topics)).errorCounts())
                .containsEntry(Errors.NONE, 1);
    }

    @ParameterizedTest
    @ValueSource(shorts = {-1, -2})
    void negativeEpochOpensNoTransaction(short epoch) throws IOException {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 999_999, (short) 0, 0, new SimpleRecord(new byte[1]));
        ByteBuffer batch = records.buffer();
        BatchHeader.read(batch.putShort(PRODUCER_EPOCH_AT, epoch), 0).seal(batch);

        assertThat(errors(leader, produce("negative", records, NEW_PRODUCE)))
                .containsExactly(Errors.INVALID_PRODUCER_EPOCH);
    }

    /** Each invalid byte is decoded to a character of three bytes, so no request to a coordinator could hold the id. */
    @Test
    void idThatIsNotUtf8IsRefused() throws IOException {
        AbstractRequest request = produce("~".repeat(11_000), init("valid"), 0, NEW_PRODUCE);
        try (RawClient connection = connect(2)) {
            byte[] frame = connection.frame(request);
            int from = new String(frame, StandardCharsets.ISO_8859_1).indexOf("~".repeat(11_000));
            Arrays.fill(frame, from, from + 11_000, (byte) 0xFF);
            connection.send(frame);

            assertThat(connection.receive(request, 0).errorCounts()).containsOnlyKeys(Errors.INVALID_REQUEST);
        }
    }

    @Test
    void t3_1_sequenceAndKindOfABatchAreChecked() throws IOException {
        Producer producer = init("checked");
        MemoryRecords plain = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producer.id(), producer.epoch(), 1, new SimpleRecord(new byte[1]));

        assertThat(errors(leader, produce("checked", producer, 1, NEW_PRODUCE)))
                .containsExactly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(errors(leader, produce("checked", producer, 0, NEW_PRODUCE))).containsExactly(Errors.NONE);
        assertThat(errors(leader, produce("checked", plain, NEW_PRODUCE))).containsExactly(Errors.INVALID_TXN_STATE);
    }

    @Test
    void tx2_lateEndOnAnAbandonedConnectionDoesNotEndTheNextTransaction() throws IOException {
        Producer producer = init("late");
        try (RawClient next = connect(1)) {
            assertThat(errors(coordinator, add("late", producer, 3, TOPIC))).containsExactly(Errors.NONE);
            assertThat(errors(next, end("late", producer, false, 4))).containsExactly(Errors.NONE);
            assertThat(errors(next, add("late", producer, 3, TOPIC))).containsExactly(Errors.NONE);

            assertThat(errors(coordinator, end("late", producer, false, 4)))
                    .containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);

            assertThat(errors(next, end("late", producer, true, 4))).containsExactly(Errors.NONE);
        }
    }

    @Test
    void t1_2_oldVersionsAreNotToldProducerFenced() throws IOException {
        Producer fenced = init("versions");
        init("versions");

        assertThat(Errors.forCode(init("versions", fenced, 3).errorCode())).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(Errors.forCode(init("versions", fenced, 4).errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
        for (int version = 0; version <= 3; version++) {
            Errors expected = version < 2 ? Errors.INVALID_PRODUCER_EPOCH : Errors.PRODUCER_FENCED;
            assertThat(errors(coordinator, add("versions", fenced, version, TOPIC)))
                    .containsExactly(expected);
            assertThat(errors(coordinator, end("versions", fenced, true, version)))
                    .containsExactly(expected);
        }
    }

    @Test
    void t2_9_unknownTopicKeepsAllPartitionsOut() throws IOException {
        Producer producer = init("partial");

        assertThat(errors(coordinator, add("partial", producer, 3, TOPIC, "missing")))
                .containsExactlyInAnyOrder(Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(errors(coordinator, end("partial", producer, true, 4))).containsExactly(Errors.INVALID_TXN_STATE);
    }

    @Test
    void t2_2_onlyTheLeaderOfTheStatePartitionAnswers() throws IOException {
        Producer producer = init("elsewhere");

        assertThat(errors(leader, end("elsewhere", producer, true, 5))).containsExactly(Errors.NOT_COORDINATOR);
        assertThat(errors(coordinator, end("", producer, true, 5))).containsExactly(Errors.INVALID_REQUEST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "((a{1000}){1000}){1000}"})
    void t2_26_invalidOrExplodingPatternIsRefused(String pattern) throws IOException {
        ListTransactionsRequestData request = new ListTransactionsRequestData().setTransactionalIdPattern(pattern);

        assertThat(errors(coordinator, new ListTransactionsRequest.Builder(request).build()))
                .containsExactly(Errors.INVALID_REGULAR_EXPRESSION);
    }

    /** X23. Whether the stack overflows depends on its size, so only the answer is certain. */
    @Test
    void t2_26_deepPatternIsAnswered() throws IOException {
        init("deep");
        ListTransactionsRequestData request =
                new ListTransactionsRequestData().setTransactionalIdPattern("(^){1000}(?i){3}");

        assertThat(errors(coordinator, new ListTransactionsRequest.Builder(request).build()))
                .isSubsetOf(Errors.INVALID_REGULAR_EXPRESSION, Errors.NONE);
    }

    /** A client of these requests does not retry, so it would see any CONCURRENT_TRANSACTIONS. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tx15_nextTransactionBeginsAtOnce(boolean newClient) throws IOException {
        String id = "busy-" + newClient;
        Producer producer = init(id);
        for (int i = 0; i < Integer.getInteger("transactions.count", 1_000); i++) {
            if (!newClient) {
                assertThat(errors(coordinator, add(id, producer, 3, TOPIC))).containsExactly(Errors.NONE);
            }
            assertThat(errors(leader, produce(id, producer, newClient ? 0 : i, newClient ? NEW_PRODUCE : OLD_PRODUCE)))
                    .containsExactly(Errors.NONE);
            EndTxnResponseData ended = (EndTxnResponseData)
                    coordinator.call(end(id, producer, true, newClient ? 5 : 4)).data();
            assertThat(ended.errorCode()).isZero();
            producer = newClient ? new Producer(ended.producerId(), ended.producerEpoch()) : producer;
        }
    }

    /** The cluster has no authorizer. */
    @ParameterizedTest
    @ValueSource(strings = {"__consumer_offsets", "__share_group_state", "__transaction_state"})
    void t2_9_clientCannotAddAnInternalTopic(String internal) throws IOException {
        assertThat(errors(coordinator, add(internal, init(internal), 3, TOPIC, internal)))
                .containsExactlyInAnyOrder(Errors.TOPIC_AUTHORIZATION_FAILED, Errors.OPERATION_NOT_ATTEMPTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"__share_group_state", "__transaction_state"})
    void t2_9_leaderCannotAddTheLogOfACoordinatorWithoutMarkers(String internal) throws IOException {
        Producer producer = init(internal);
        AddPartitionsToTxnTransaction asked = new AddPartitionsToTxnTransaction()
                .setTransactionalId(internal)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch());
        asked.topics().add(new AddPartitionsToTxnTopic().setName(internal).setPartitions(List.of(0)));
        AbstractRequest request = AddPartitionsToTxnRequest.Builder.forBroker(
                        new AddPartitionsToTxnTransactionCollection(List.of(asked)))
                .build();
        assertThat(errors(coordinator, request)).contains(Errors.TOPIC_AUTHORIZATION_FAILED);
    }
}
