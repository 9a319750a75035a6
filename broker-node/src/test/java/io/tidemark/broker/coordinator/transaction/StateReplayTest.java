package io.tidemark.broker.coordinator.transaction;

import static java.util.concurrent.TimeUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.core.transaction.CoordinatorEvent;
import io.tidemark.broker.core.transaction.Leaders;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.organicdesign.fp.collections.PersistentHashSet;

/** Writes state records with {@link StateCodec} and reads them back, also with Kafka's reader (T2.20 to T2.22). */
@Tag("core")
class StateReplayTest {
    private static final Producer PRODUCER = new Producer(7, (short) 3);
    private static final Transaction OPEN = transaction(TransactionState.ONGOING, Producer.NONE, Transaction.NO_ID);
    private static final Transaction IDLE = transaction(TransactionState.EMPTY, Producer.NONE, Transaction.NO_ID);

    private final StateReplay replay = new StateReplay();

    private static Transaction transaction(TransactionState state, Producer previous, long nextId) {
        List<TransactionPartition> partitions = state.idle()
                ? List.of()
                : List.of(partition("a", 1, 0), partition("a", 1, 5), partition("a", 2, 0), partition("b", 3, 1));
        return new Transaction(
                PRODUCER, previous, nextId, 60_000, state, PersistentHashSet.of(partitions), 100, 200, nextId >= 0);
    }

    private static TransactionPartition partition(String topic, int topicId, int number) {
        return new TransactionPartition(topic, new PartitionId(new TopicId(9, topicId), number));
    }

    private static ByteBuffer log(List<StateRecord> records) {
        List<ByteBuffer> batches = StateCodec.batches(records, 1);
        ByteBuffer log = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        long offset = records.get(0).offset();
        for (ByteBuffer batch : batches) {
            BatchHeader.assign(batch, 0, offset, 0);
            offset = BatchHeader.read(batch, 0).nextOffset();
            log.put(batch);
        }
        return log.flip();
    }

    private List<StateRecord> replayed() {
        List<StateRecord> records = new ArrayList<>();
        for (int next = 0; next >= 0; ) {
            next = replay.ids().list(next, records.size() + 2, records);
        }
        return records;
    }

    private static ByteBuffer foreign(byte[] key, byte[] value) {
        return MemoryRecords.withRecords(0, Compression.NONE, 0, new SimpleRecord(1, key, value))
                .buffer();
    }

    @ParameterizedTest
    @EnumSource(TransactionState.class)
    void t2_21_everyFieldComesBack(TransactionState state) throws IOException {
        List<StateRecord> records = List.of(
                new StateRecord(0, "plain", transaction(state, Producer.NONE, Transaction.NO_ID)),
                new StateRecord(1, "retry", transaction(state, new Producer(7, (short) 2), 57), 12),
                new StateRecord(2, "rotated", transaction(state, new Producer(0, Producer.LAST_EPOCH), 57)),
                new StateRecord(3, "fenced", transaction(state, new Producer(0, Producer.NO_EPOCH), 57)));

        assertThat(replay.replay(log(records), 0)).isTrue();

        assertThat(replayed()).containsExactlyInAnyOrderElementsOf(records);
    }

    @ParameterizedTest
    @EnumSource(TransactionState.class)
    void t2_20_kafkaReadsTheRecord(TransactionState state) {
        Transaction written = transaction(state, new Producer(5, (short) 2), 57);
        Record record = MemoryRecords.readableRecords(log(List.of(new StateRecord(0, "id", written, 12))))
                .records()
                .iterator()
                .next();

        TransactionMetadata read =
                ((TransactionLog.TxnRecord) TransactionLog.read(record.key(), record.value())).metadata();

        assertThat(read.transactionalId()).isEqualTo("id");
        assertThat(read.state().stateName()).isEqualTo(state.kafkaName());
        assertThat(new Producer(read.producerId(), read.producerEpoch())).isEqualTo(PRODUCER);
        assertThat(read.prevProducerId()).isEqualTo(5);
        assertThat(read.txnTimeoutMs()).isEqualTo(60_000);
        assertThat(read.topicPartitions()).hasSize(state.idle() ? 0 : 3);
    }

    @Test
    void lastRecordOfAnIdCountsAndATombstoneRemovesIt() throws IOException {
        StateRecord last = new StateRecord(7, "kept", transaction(TransactionState.EMPTY, Producer.NONE, -1));

        replay.replay(
                log(List.of(
                        new StateRecord(5, "kept", OPEN),
                        new StateRecord(6, "gone", OPEN),
                        last,
                        new StateRecord(8, "gone", null))),
                5);

        assertThat(replayed()).containsExactly(last);
        assertThat(replay.next()).isEqualTo(9);
    }

    /** The records of {@link #log} have the timestamp 1. */
    private Coordinator load(long wallMs, StateRecord... records) throws IOException {
        replay.replay(log(List.of(records)), 0);
        Coordinator coordinator = new Coordinator(
                TransactionSettings.DEFAULTS,
                new Coordinator.Loaded(
                        1, 0, replay.ids().takeActive(), replay.ids(), records.length, StateRecord.NO_LOSS),
                new MonoTime(0),
                new WallTime(wallMs));
        step(coordinator, 0, new CoordinatorEvent.MetadataChanged(id -> new Leaders.Leader(1, 0), true));
        step(coordinator, 0, new CoordinatorEvent.HighWatermarkMoved(records.length));
        return coordinator;
    }

    @Test
    void b45_loadedIdsCountOnceWhetherTheyRestOrNot() throws IOException {
        String twice = "x".repeat(128);
        Coordinator coordinator = load(
                1,
                new StateRecord(0, "open", OPEN),
                new StateRecord(1, twice, IDLE),
                new StateRecord(2, twice, IDLE),
                new StateRecord(3, "gone", IDLE),
                new StateRecord(4, "gone", null));
        assertThat(coordinator.countedIds()).isEqualTo(3);

        assertThat(coordinator.transaction(twice)).isEqualTo(IDLE);
        assertThat(coordinator.countedIds()).isEqualTo(3);
    }

    private static void step(Coordinator coordinator, long nowMs, CoordinatorEvent event) {
        coordinator.step(new MonoTime(nowMs), new WallTime(0), event);
    }

    private static List<String> idsOf(Consumer<Consumer<StateRecord>> source) {
        List<String> ids = new ArrayList<>();
        source.accept(record -> ids.add(record.id()));
        return ids;
    }

    @Test
    void t2_23_restingIdIsKnownOnceBeforeAndAfterItsFirstUse() throws IOException {
        Coordinator coordinator = load(1, new StateRecord(0, "open", OPEN), new StateRecord(1, "idle", IDLE));

        assertThat(idsOf(coordinator::forEachActive)).containsExactly("open");
        assertThat(idsOf(each -> all(coordinator).forEach(each))).containsExactlyInAnyOrder("open", "idle");
        assertThat(coordinator.transaction("idle")).isEqualTo(IDLE);
        assertThat(coordinator.transaction("other")).isNull();
        assertThat(idsOf(each -> all(coordinator).forEach(each))).containsExactlyInAnyOrder("open", "idle");
    }

    /** T2.18, T2.19: the time before the load counts by the wall clock, and the time after it does not. */
    @ParameterizedTest
    @CsvSource({"0, 167, true", "0, 168, false", "100, 67, true", "100, 68, false", "-100, 168, false"})
    void restingIdExpiresAfterAWeek(long hoursBeforeLoad, long hoursAfterLoad, boolean known) throws IOException {
        Coordinator coordinator = load(1 + HOURS.toMillis(hoursBeforeLoad), new StateRecord(0, "idle", IDLE));

        step(coordinator, HOURS.toMillis(hoursAfterLoad), new CoordinatorEvent.Tick());

        assertThat(coordinator.hasUnwritten()).as("a tombstone").isEqualTo(!known);
        assertThat(coordinator.transaction("idle") != null).isEqualTo(known);
    }

    @Test
    void manyRecordsOfOneTurnAreSplitIntoBatches() throws IOException {
        List<StateRecord> records = IntStream.range(0, 10_000)
                .mapToObj(number -> new StateRecord(number, "id-" + number, OPEN))
                .toList();

        assertThat(StateCodec.batches(records, 1))
                .hasSizeGreaterThan(1)
                .allMatch(batch -> batch.remaining() < 512 << 10);
        replay.replay(log(records), 0);
        assertThat(new HashSet<>(replayed())).isEqualTo(new HashSet<>(records));
    }

    @Test
    void damagedBatchIsNotReplayed() throws IOException {
        ByteBuffer log = log(List.of(new StateRecord(0, "id", OPEN)));
        log.put(log.limit() - 5, (byte) ~log.get(log.limit() - 5));

        assertThat(replay.replay(log, 0)).isFalse();
        assertThat(replayed()).isEmpty();
        assertThat(replay.next()).isZero();
    }

    @Test
    void t2_22_unknownKeyIsSkipped() throws IOException {
        assertThat(replay.replay(foreign(new byte[] {0, 9, 1}, new byte[] {1}), 0))
                .isTrue();

        assertThat(replay.skipped()).isOne();
        assertThat(replay.next()).isOne();
    }

    @Test
    void t2_22_unknownValueStopsTheReplay() {
        assertThatThrownBy(() -> replay.replay(foreign(new byte[] {0, 0, 0, 1, 'x'}, new byte[] {0, 2}), 0))
                .hasMessageContaining("unknown version 2");
    }

    private static List<StateRecord> all(Coordinator coordinator) {
        List<StateRecord> records = new ArrayList<>(coordinator.usedIds());
        coordinator.restingIds(0, Integer.MAX_VALUE, records);
        return records;
    }
}
