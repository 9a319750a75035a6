package io.tidemark.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.log.BatchHeader;
import io.tidemark.broker.transaction.Producer;
import io.tidemark.broker.transaction.StateRecord;
import io.tidemark.broker.transaction.Transaction;
import io.tidemark.broker.transaction.TransactionPartition;
import io.tidemark.broker.transaction.TransactionState;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.organicdesign.fp.collections.PersistentHashSet;

/** Writes state records with {@link StateCodec} and reads them back, also with Kafka's reader (T2.20 to T2.22). */
@Tag("core")
class StateReplayTest {
    private static final Producer PRODUCER = new Producer(7, (short) 3);
    private static final Transaction OPEN = transaction(TransactionState.ONGOING, Producer.NONE, Transaction.NO_ID);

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

    private static ByteBuffer foreign(byte[] key, byte[] value) {
        return MemoryRecords.withRecords(0, Compression.NONE, 0, new SimpleRecord(1, key, value))
                .buffer();
    }

    @ParameterizedTest
    @EnumSource(TransactionState.class)
    void t2_21_everyFieldComesBack(TransactionState state) {
        List<StateRecord> records = List.of(
                new StateRecord(0, "plain", transaction(state, Producer.NONE, Transaction.NO_ID)),
                new StateRecord(1, "retry", transaction(state, new Producer(7, (short) 2), 57)),
                new StateRecord(2, "rotated", transaction(state, new Producer(0, Producer.LAST_EPOCH), 57)),
                new StateRecord(3, "fenced", transaction(state, new Producer(0, Producer.NO_EPOCH), 57)));

        assertThat(replay.replay(log(records), 0)).isTrue();

        assertThat(replay.records()).containsExactlyInAnyOrderElementsOf(records);
    }

    @ParameterizedTest
    @EnumSource(TransactionState.class)
    void t2_20_kafkaReadsTheRecord(TransactionState state) {
        Transaction written = transaction(state, new Producer(5, (short) 2), 57);
        Record record = MemoryRecords.readableRecords(log(List.of(new StateRecord(0, "id", written))))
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
    void lastRecordOfAnIdCountsAndATombstoneRemovesIt() {
        StateRecord last = new StateRecord(7, "kept", transaction(TransactionState.EMPTY, Producer.NONE, -1));

        replay.replay(
                log(List.of(
                        new StateRecord(5, "kept", OPEN),
                        new StateRecord(6, "gone", OPEN),
                        last,
                        new StateRecord(8, "gone", null))),
                5);

        assertThat(replay.records()).containsExactly(last);
        assertThat(replay.next()).isEqualTo(9);
    }

    @Test
    void manyRecordsOfOneTurnAreSplitIntoBatches() {
        List<StateRecord> records = IntStream.range(0, 10_000)
                .mapToObj(number -> new StateRecord(number, "id-" + number, OPEN))
                .toList();

        assertThat(StateCodec.batches(records, 1))
                .hasSizeGreaterThan(1)
                .allMatch(batch -> batch.remaining() < 512 << 10);
        replay.replay(log(records), 0);
        assertThat(new HashSet<>(replay.records())).isEqualTo(new HashSet<>(records));
    }

    @Test
    void damagedBatchIsNotReplayed() {
        ByteBuffer log = log(List.of(new StateRecord(0, "id", OPEN)));
        log.put(log.limit() - 5, (byte) ~log.get(log.limit() - 5));

        assertThat(replay.replay(log, 0)).isFalse();
        assertThat(replay.records()).isEmpty();
        assertThat(replay.next()).isZero();
    }

    @Test
    void t2_22_unknownKeyIsSkipped() {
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
}
