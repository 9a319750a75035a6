package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.StoredLog;
import io.tidemark.server.TransactionClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills copied topics of a real cluster with {@link CopyRequest}s, makes them writable, and uses them. */
@Tag("long")
class CopiedTopicTest {
    private static final int TIMEOUT_MS = 30_000;
    private static final int SOURCE_EPOCH = 9;
    private static final long PRODUCER = CopyState.FIRST_UNIQUE_PRODUCER_ID + 7;
    /** More than one filler can cover. */
    private static final long FAR = 5_000_000_000L;

    @TempDir
    static Path root;

    private static BrokerCluster cluster;
    private static TransactionClients clients;

    private String name;
    private PartitionId id;

    @BeforeAll
    static void start() {
        cluster = new BrokerCluster(
                root,
                1,
                3,
                Map.of(
                        "log.cleaner.backoff.ms",
                        "100",
                        "offsets.topic.num.partitions",
                        "1",
                        "share.coordinator.state.topic.num.partitions",
                        "1"));
        clients = new TransactionClients(cluster);
    }

    @AfterAll
    static void stop() {
        clients.close();
        cluster.close();
    }

    @AfterEach
    void noReplicaHasFailed() {
        assertThat(cluster.fatal()).isEmpty();
        awaitFullIsr();
    }

    @Test
    void offsetsAndEpochsSurviveGapsRestartsAndRetention() throws Exception {
        begin("gaps", Map.of("max.message.bytes", "200", "retention.ms", "1", "retention.bytes", "1"));
        String large = "x".repeat(5_000);
        ByteBuffer untimed = MemoryRecords.withRecords(
                        FAR + 3, Compression.NONE, 2, new SimpleRecord(-1L, bytes("untimed")))
                .buffer();
        copy(0, FAR + 9, 0, batch(FAR, 2, "deleted", "a"), batch(FAR + 2, 2, large), untimed);
        restart(state().leader());
        copy(FAR + 9, 3 * FAR, FAR + 1, batch(2 * FAR, SOURCE_EPOCH, "b"));
        restart(state().leader());
        name();
        GroupClients.produce(cluster, name, 1, 0, 1);
        cluster.onLoop(
                state().leader(),
                name,
                0,
                host -> host.upkeep().applyRetention(TrustedTime.at(System.currentTimeMillis())));

        assertThat(clients.read(name)).startsWith("a", large, "untimed", "b").hasSize(5);
        for (int broker : state().replicas()) {
            StoredLog.eventually(() -> assertThat(stored(broker).batches())
                    .filteredOn(batch -> batch.countOrNull() > 0)
                    .extracting(batch -> batch.baseOffset() + "@" + batch.partitionLeaderEpoch())
                    .containsExactly(
                            FAR + "@2",
                            (FAR + 2) + "@2",
                            (FAR + 3) + "@2",
                            2 * FAR + "@9",
                            3 * FAR + "@" + state().leaderEpoch()));
        }
        // Some clients cannot read an answer that begins with fillers (G1.23).
        assertThat(fetch(FAR + 4).batchIterator().next().baseOffset()).isEqualTo(2 * FAR);
    }

    @Test
    void emptyPartitionKeepsItsOffset() throws Exception {
        begin("empty", Map.of("cleanup.policy", "compact"));
        copy(0, FAR, FAR);
        for (int broker : state().replicas()) {
            restart(broker);
        }
        copy(FAR, FAR, FAR);
        name();

        assertThat(clients.read(name)).isEmpty();
        assertThat(produce(PRODUCER, 0).baseOffset()).isEqualTo(FAR);
    }

    @Test
    void requestBehindALostOneIsRefused() throws Exception {
        begin("lost", Map.of());
        copy(0, 1, 0, batch(0, 0, "a"));

        for (long from : new long[] {0, 2}) {
            PartitionProduceResponse row = send(from, from + 1, 0, batch(from, 0, "b"));
            assertThat(error(row)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
            assertThat(CopyRequest.logEnd(row)).isEqualTo(1);
        }
        name();
        assertThat(error(send(1, 2, 0, batch(1, 0, "b")))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(clients.read(name)).containsExactly("a");
    }

    @Test
    void followerThatIsAheadCountsAndGoesOn() throws Exception {
        begin("ahead", Map.of());
        copy(0, 1, 0, batch(0, 1, "a"));
        int follower = state().replicas().get(1);
        cluster.stop(follower);
        Files.write(firstSegment(follower), Utils.toArray(batch(1, 2, "b")), StandardOpenOption.APPEND);
        Files.write(firstSegment(follower), Utils.toArray(batch(2, 3, "c")), StandardOpenOption.APPEND);
        cluster.start(follower);
        awaitFullIsr();
        assertThat(stored(follower).batches()).hasSize(3);
        PartitionState before = state();

        copy(1, 2, 0, batch(1, 2, "b"));
        copy(2, 4, 0, batch(2, 3, "c"), batch(3, 3, "d"));

        assertThat(state()).isEqualTo(before);
        assertThat(firstSegment(follower)).hasSameBinaryContentAs(firstSegment(state().leader()));
    }

    @Test
    void compactedSourceIsTrimmedAndCompactedFurther() throws Exception {
        begin("compacted", Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"));
        MemoryRecordsBuilder thinned = MemoryRecords.builder(
                ByteBuffer.allocate(512), Compression.zstd().build(), TimestampType.CREATE_TIME, FAR);
        thinned.appendWithOffset(FAR + 1, record("b"));
        thinned.appendWithOffset(FAR + 7, record("a"));
        ByteBuffer overlapping = thinned.build().buffer();
        BatchHeader.assign(overlapping, 0, FAR, 1);
        ByteBuffer emptied = ByteBuffer.allocate(BatchHeader.SIZE);
        DefaultRecordBatch.writeEmptyHeader(
                emptied,
                RecordBatch.MAGIC_VALUE_V2,
                PRODUCER,
                (short) 0,
                0,
                FAR + 8,
                FAR + 9,
                2,
                TimestampType.CREATE_TIME,
                1,
                true,
                false);
        copy(0, 2 * FAR, 0, batch(FAR, 1, "a", "b"), batch(FAR, 1, "a"), overlapping, emptied.flip());
        name();

        for (int broker : state().replicas()) {
            StoredLog.eventually(() -> assertThat(stored(broker).records()).containsExactly("b=b", "a=a"));
        }
        assertThat(clients.read(name)).containsExactly("b", "a");
    }

    @Test
    void damageAmongTheFirstFillersIsRepaired() throws Exception {
        begin("damaged", Map.of());
        copy(0, FAR + 2, FAR, batch(FAR, 1, "a"), batch(FAR + 1, 1, "b"));
        name();
        int leader = state().leader();
        assertThat(clients.read(name)).containsExactly("a", "b");
        cluster.stop(leader);
        Files.write(firstSegment(leader), new byte[4 * BatchHeader.SIZE], StandardOpenOption.WRITE);
        cluster.start(leader);
        awaitFullIsr();
        cluster.onLoop(leader, name, 0, host -> host.compaction().damagedAt(FAR));

        await().atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(stored(leader).records()).containsExactly("a=a", "b=b"));
    }

    @Test
    void openTransactionIsAbortedWithoutACoordinator() throws Exception {
        begin("open", Map.of());
        ByteBuffer commit = MemoryRecords.withEndTransactionMarker(
                        1, 1, 1, 5, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 70))
                .buffer();
        copy(0, 4, 0, transactional(0, 0, "committed"), commit, transactional(2, 1, "open"), batch(3, 1, "plain"));
        name();

        StoredLog.eventually(() -> assertThat(clients.read(name)).containsExactly("committed", "plain"));
    }

    @Test
    void newBatchIsNoDuplicateOfACopiedOne() throws Exception {
        begin("sequences", Map.of());
        copy(
                0,
                2,
                0,
                idempotent(0, PRODUCER, 0).buffer(),
                idempotent(1, PRODUCER, 1).buffer());
        name();

        assertThat(produce(PRODUCER, 0).baseOffset()).isEqualTo(2);
        assertThat(produce(PRODUCER, 1).baseOffset()).isEqualTo(3);
        assertThat(produce(PRODUCER, 0).baseOffset()).isEqualTo(2);
        assertThat(error(produce(PRODUCER, 7))).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(produce(5, 0).errorMessage()).contains("sequences-0", "restart the producer");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newBatchIsNoDuplicateOfADeletedCopiedOne(boolean restarted) throws Exception {
        begin("emptied-" + restarted, Map.of());
        copy(0, 1, 0, idempotent(0, PRODUCER, 0).buffer());
        name();
        clients.admin()
                .deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        if (restarted) {
            for (int broker : state().replicas()) {
                cluster.stop(broker);
                cluster.start(broker);
                awaitFullIsr();
            }
        }

        assertThat(produce(PRODUCER, 0).baseOffset()).isEqualTo(1);
        assertThat(produce(PRODUCER, 0).baseOffset()).as("its retry").isEqualTo(1);
    }

    /** Retention deletes only whole segments, and nearly every restored log begins with a filler. */
    @Test
    void segmentThatBeginsWithAFillerRollsByTime() throws Exception {
        begin("rolled", Map.of());
        copy(0, 6, 5, batch(5, 1, "old"));
        int stopped = state().replicas().get(1);
        cluster.stop(stopped);
        cluster.start(stopped);
        restart(state().replicas().get(2));

        copy(6, 7, 5, idempotent(6, PRODUCER, 0).buffer());

        assertThat(state().replicas())
                .allSatisfy(broker -> assertThat(stored(broker).directory().resolve(Segment.fileName(6)))
                        .exists());
    }

    @Test
    void fillersDisturbNeitherQueuesNorSearchesNorUndo() throws Exception {
        begin("used", Map.of());
        copy(
                0,
                3 * FAR,
                5,
                batch(FAR, 1, "a"),
                batch(FAR + 2, 1, "b"),
                idempotent(2 * FAR, PRODUCER, 0).buffer());
        name();
        Admin admin = clients.admin();
        admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all().get();
        admin.deleteTopics(List.of(name)).all().get();
        cluster.awaitSameMetadata();
        new OwnAdmin(admin)
                .order(OwnResource.DELETED, OwnResource.RESTORE, id.topicId() + " " + name)
                .get();
        cluster.awaitSameMetadata();

        assertThat(clients.read(name)).containsExactly("a", "b", "v");
        assertThat(offset(OffsetSpec.forTimestamp(0))).isEqualTo(FAR);
        assertThat(offset(OffsetSpec.forTimestamp(1_001))).isEqualTo(2 * FAR);
        assertThat(offset(OffsetSpec.maxTimestamp())).isEqualTo(2 * FAR);
        assertThat(produce(PRODUCER, 0).baseOffset()).isEqualTo(3 * FAR);
        QueueClients queues = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
        queues.seek(name, 5);
        assertThat(QueueClients.values(queues.workOff(name, 4))).containsExactly("a", "b", "v", "v");
        queues.awaitStart(name, 3 * FAR + 1);
    }

    private long offset(OffsetSpec spec) throws Exception {
        TopicPartition partition = new TopicPartition(name, 0);
        return clients.admin()
                .listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    @Test
    void invalidRowAppendsNothing() throws Exception {
        begin("invalid", Map.of());
        copy(0, 1, 0, batch(0, 3, "a"));
        ByteBuffer flipped = batch(2, 3, "c").put(BatchHeader.SIZE + 5, (byte) 0);

        for (ByteBuffer bad : List.of(
                flipped,
                batch(2, 3, "c").limit(65),
                batch(2, -1, "c"),
                batch(2, 3, "c", "d"),
                batch(Long.MAX_VALUE, 3, "c"))) {
            assertThat(error(send(1, 3, 0, batch(1, 3, "b"), bad))).isEqualTo(Errors.INVALID_RECORD);
        }
        assertThat(List.of(
                        send(1, 2, 0, batch(1, 2, "b")),
                        send(1, 2, 0, batch(1, state().leaderEpoch(), "b")),
                        send(1, 0, 0),
                        send(-1, 1, 0),
                        send(1, 1L << 50, 0),
                        send(1, 2, 3)))
                .extracting(CopiedTopicTest::error)
                .containsOnly(Errors.INVALID_REQUEST);
        copy(1, 1, 0);
    }

    /** Changes each byte that the checksum covers, in each codec, and then corrects the checksum. */
    @Test
    void batchWithARightChecksumIsRefusedOrReadable() throws Exception {
        begin("garbled", Map.of());
        copy(0, 0, 0);
        long end = 0;
        for (CompressionType codec : CompressionType.values()) {
            byte[] sound = Utils.toArray(
                    MemoryRecords.withRecords(Compression.of(codec).build(), record("a"), record("b"))
                            .buffer());
            for (int at = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES; at < sound.length; at++) {
                ByteBuffer garbled = ByteBuffer.wrap(sound.clone()).put(at, (byte) (sound[at] ^ 0x55));
                // Every second batch overlaps the log, so that it is trimmed.
                BatchHeader.assign(garbled, 0, Math.max(0, end - at % 2), 0);
                BatchHeader.read(garbled, 0).seal(garbled);
                Errors error = error(send(end, end + 100, 0, garbled));
                assertThat(error).as("byte %d in %s", at, codec).isIn(Errors.NONE, Errors.INVALID_RECORD);
                end += error == Errors.NONE ? 100 : 0;
            }
        }
        name();
        StoredLog.eventually(
                () -> assertThat(stored(state().leader()).records()).contains("b=b"));
    }

    private void begin(String topic, Map<String, String> configs) throws Exception {
        name = topic;
        order(new BackupOrder.Begin(
                topic, List.of(new BackupOrder.NewCopy(topic, 1, 3, configs, SOURCE_EPOCH, 0)), false, false));
        cluster.image()
                .backups()
                .restores()
                .forEach((topicId, key) -> id = key.equals(topic) ? new PartitionId(topicId, 0) : id);
    }

    private void name() throws Exception {
        order(new BackupOrder.Name(Map.of(id.topicId().toString(), (long) state().leaderEpoch()), false));
    }

    private static void order(BackupOrder order) throws Exception {
        new OwnAdmin(clients.admin())
                .order(OwnResource.BACKUP, order.verb(), new ObjectMapper().writeValueAsString(order))
                .get();
        cluster.awaitSameMetadata();
    }

    private PartitionState state() {
        return cluster.image().anyTopic(id.topicId()).partition(0);
    }

    private void awaitFullIsr() {
        cluster.awaitSameMetadata();
        await().atMost(BrokerCluster.PATIENCE).until(() -> state().isr().size() == 3);
    }

    private void restart(int broker) {
        cluster.killAndAwaitFence(broker);
        cluster.start(broker);
        awaitFullIsr();
    }

    private StoredLog stored(int broker) {
        return StoredLog.of(
                cluster,
                broker,
                new TopicPartition(cluster.image().anyTopic(id.topicId()).name(), 0));
    }

    private Path firstSegment(int broker) {
        return stored(broker).directory().resolve("00000000000000000000.log");
    }

    private void copy(long from, long to, long logStart, ByteBuffer... batches) {
        PartitionProduceResponse row = send(from, to, logStart, batches);
        assertThat(error(row)).as("%s", row).isEqualTo(Errors.NONE);
        assertThat(CopyRequest.logEnd(row)).isEqualTo(to);
    }

    private PartitionProduceResponse send(long from, long to, long logStart, ByteBuffer... batches) {
        ByteBuffer all = ByteBuffer.allocate(
                Stream.of(batches).mapToInt(ByteBuffer::remaining).sum());
        Stream.of(batches).forEach(all::put);
        return answer(new CopyRequest(TIMEOUT_MS)
                .add(KafkaIds.uuid(id.topicId()), 0, new CopyRequest.Span(from, to, logStart), all.flip())
                .build());
    }

    private PartitionProduceResponse produce(long producer, int sequence) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(KafkaIds.uuid(id.topicId()))
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(idempotent(0, producer, sequence)))));
        return answer(ProduceRequest.builder(data).build());
    }

    /** Repeats the request until the leader knows that it leads. */
    private PartitionProduceResponse answer(ProduceRequest request) {
        return await().atMost(BrokerCluster.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> ((ProduceResponse) call(request))
                                .data()
                                .responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .get(0),
                        row -> error(row) != Errors.NOT_LEADER_OR_FOLLOWER);
    }

    private MemoryRecords fetch(long offset) throws IOException {
        FetchRequest.PartitionData wanted =
                new FetchRequest.PartitionData(KafkaIds.uuid(id.topicId()), offset, 0, 1 << 20, Optional.empty());
        FetchResponse response = (FetchResponse) call(FetchRequest.Builder.forConsumer(
                        ApiKeys.FETCH.latestVersion(), TIMEOUT_MS, 1, Map.of(new TopicPartition(name, 0), wanted))
                .build());
        return (MemoryRecords)
                response.data().responses().get(0).partitions().get(0).records();
    }

    private AbstractResponse call(AbstractRequest request) throws IOException {
        try (RawClient client = new RawClient(
                cluster.image().broker(state().leader()).endpoints().get(0).port())) {
            return client.call(request);
        }
    }

    private static Errors error(PartitionProduceResponse row) {
        return Errors.forCode(row.errorCode());
    }

    private static ByteBuffer batch(long offset, int epoch, String... values) {
        return MemoryRecords.withRecords(
                        offset,
                        Compression.NONE,
                        epoch,
                        Stream.of(values).map(CopiedTopicTest::record).toArray(SimpleRecord[]::new))
                .buffer();
    }

    private static ByteBuffer transactional(long offset, int sequence, String value) {
        return MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, 5, (short) 0, sequence, 1, record(value))
                .buffer();
    }

    private static MemoryRecords idempotent(long offset, long producer, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                offset,
                Compression.NONE,
                producer,
                (short) 0,
                sequence,
                1,
                new SimpleRecord(System.currentTimeMillis(), bytes("k"), bytes("v")));
    }

    /** Returns a record of the year 1970 whose key is its value. */
    private static SimpleRecord record(String value) {
        return new SimpleRecord(1_000, bytes(value), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
