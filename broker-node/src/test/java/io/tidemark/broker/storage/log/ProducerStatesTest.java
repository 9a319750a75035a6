package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.ProducerStates.Search;
import io.tidemark.model.ProducerVerdict;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for idempotent producers, R5.30 to R5.37. */
@Tag("core")
class ProducerStatesTest {
    private static final long ID = 17;

    private final ProducerStates states = new ProducerStates();
    private long end;

    private void write(int epoch, int firstSequence, int count) {
        ByteBuffer batch = Batches.idempotent(end, 0, count, ID, (short) epoch, firstSequence);
        states.append(BatchHeader.read(batch, 0));
        end += count;
    }

    private void append(ByteBuffer batch) {
        BatchHeader header = BatchHeader.read(batch, 0);
        states.append(header, EndMarker.of(header, batch, 0));
    }

    /** The producer has written epoch 3 with the batches 0-9, 10-19 .. 60-69; the last five are remembered. */
    @ParameterizedTest
    @CsvSource({
        // epoch, first, last, verdict
        "3, 70, 79, Accept[producerKnown=true]",
        "3, 60, 69, 'Duplicate[firstOffset=60, lastOffset=69, timestampMs=69]'",
        "3, 20, 29, 'Duplicate[firstOffset=20, lastOffset=29, timestampMs=29]'",
        "3, 10, 19, 'OutOfOrderSequence[producerId=17, expected=70, actual=10]'",
        "3, 60, 68, 'OutOfOrderSequence[producerId=17, expected=70, actual=60]'",
        "3, 71, 79, 'OutOfOrderSequence[producerId=17, expected=70, actual=71]'",
        "3,  0,  9, 'OutOfOrderSequence[producerId=17, expected=70, actual=0]'",
        "2, 70, 79, 'InvalidEpoch[producerId=17, current=3, actual=2]'",
        "2,  0,  9, 'InvalidEpoch[producerId=17, current=3, actual=2]'",
        "2, 60, 69, 'InvalidEpoch[producerId=17, current=3, actual=2]'",
        "4,  0,  9, Accept[producerKnown=true]",
        "9,  0,  0, Accept[producerKnown=true]",
        "4, 70, 79, 'OutOfOrderSequence[producerId=17, expected=0, actual=70]'",
    })
    void verdictOnABatch(short epoch, int first, int last, String verdict) {
        for (int i = 0; i < 7; i++) {
            write(3, 10 * i, 10);
        }
        assertThat(states.check(ID, epoch, first, last)).hasToString(verdict);
    }

    /** Writes eight batches of ten records under each leader, from sequence 0 on. */
    private void writeUnderLeaders(int leaders) {
        for (int batch = 0; batch < 8 * leaders; batch++) {
            append(Batches.idempotent(10 * batch, batch / 8, 10, ID, (short) 3, 10 * batch));
        }
    }

    private ProducerVerdict retry(int epoch, int firstSequence, int count, long copiedEnd) {
        return states.copy()
                .check(
                        BatchHeader.read(Batches.idempotent(0, 0, count, ID, (short) epoch, firstSequence), 0),
                        copiedEnd);
    }

    /** R5.37: the client has waited for an old leader's answer, and has sent later batches to the new ones. */
    @ParameterizedTest
    @CsvSource({
        // leaders, first sequence, records, end of the copied batches, is a duplicate
        "2, 70, 10,  0, true",
        "2, 30, 10,  0, true",
        "2, 20, 10,  0, false",
        "2, 80, 10,  0, false",
        "2, 70,  9,  0, false",
        "2, 70, 10, 80, false",
        "5, 30, 10,  0, true",
        "6, 70, 10,  0, false",
    })
    void lastBatchesOfAFormerLeaderStayKnown(int leaders, int first, int count, long copiedEnd, boolean duplicate) {
        writeUnderLeaders(leaders);
        assertThat(retry(3, first, count, copiedEnd))
                .isEqualTo(
                        duplicate
                                ? new ProducerVerdict.Duplicate(first, first + 9, first + 9)
                                : new ProducerVerdict.OutOfOrderSequence(ID, 80 * leaders, first));
    }

    @Test
    void batchesOfAFormerLeaderEndWithTheProducersEpoch() {
        writeUnderLeaders(2);
        assertThat(retry(4, 70, 10, 0)).isEqualTo(new ProducerVerdict.OutOfOrderSequence(ID, 0, 70));
        append(Batches.idempotent(160, 1, 10, ID, (short) 4, 0));
        assertThat(retry(4, 70, 10, 0)).isEqualTo(new ProducerVerdict.OutOfOrderSequence(ID, 10, 70));
    }

    @Test
    void batchesOfAFormerLeaderAreForgottenAfterSomeMinutes() {
        writeUnderLeaders(2);
        states.expire(Search.at(1_000), Long.MAX_VALUE);
        states.expire(Search.at(1_000 + StrandedBatches.KEPT_MS - 1), Long.MAX_VALUE);
        assertThat(retry(3, 70, 10, 0)).isInstanceOf(ProducerVerdict.Duplicate.class);
        states.expire(Search.at(1_000 + StrandedBatches.KEPT_MS), Long.MAX_VALUE);
        assertThat(retry(3, 70, 10, 0)).isInstanceOf(ProducerVerdict.OutOfOrderSequence.class);
    }

    @Test
    void unknownProducerMayStartAtAnySequence() {
        assertThat(states.check(ID, (short) 5, 1234, 1240)).isEqualTo(new ProducerVerdict.Accept(false));
    }

    @Test
    void sequencesWrapToZero() {
        write(0, Integer.MAX_VALUE - 1, 2);
        assertThat(states.check(ID, (short) 0, 0, 4)).isEqualTo(new ProducerVerdict.Accept(true));
        assertThat(states.check(ID, (short) 0, 1, 4)).isEqualTo(new ProducerVerdict.OutOfOrderSequence(ID, 0, 1));
        write(0, 0, 5);
        write(0, Integer.MAX_VALUE - 2, 10);
        assertThat(states.check(ID, (short) 0, 7, 7)).isEqualTo(new ProducerVerdict.Accept(true));
        assertThat(states.check(ID, (short) 0, Integer.MAX_VALUE - 2, 6)).isInstanceOf(ProducerVerdict.Duplicate.class);
    }

    @Test
    void newProducerEpochForgetsOlderBatches() {
        write(0, 0, 10);
        write(1, 0, 10);
        assertThat(states.check(ID, (short) 1, 0, 9)).isEqualTo(new ProducerVerdict.Duplicate(10, 19, 19));
        assertThat(states.check(ID, (short) 1, 10, 19)).isEqualTo(new ProducerVerdict.Accept(true));
    }

    @Test
    void replicatedBatchIsAcceptedWithAnySequence() {
        write(4, 0, 10);
        write(4, 500, 10);
        assertThat(states.check(ID, (short) 4, 510, 519)).isEqualTo(new ProducerVerdict.Accept(true));
        write(2, 7, 1);
        assertThat(states.check(ID, (short) 2, 8, 8)).isEqualTo(new ProducerVerdict.Accept(true));
    }

    @Test
    void batchesWithoutProducerIdAreIgnored() {
        states.append(BatchHeader.read(Batches.batch(0, 0, 3, 0), 0));
        assertThat(states.size()).isZero();
    }

    @Test
    void aTransactionIsOpenFromItsFirstBatchToItsMarker() {
        write(0, 0, 10);
        assertThat(states.oldestOpenTransaction()).isEmpty();
        for (long base : new long[] {10, 11}) {
            states.append(BatchHeader.read(
                    MemoryRecords.withTransactionalRecords(
                                    base,
                                    Compression.NONE,
                                    ID,
                                    (short) 0,
                                    (int) base,
                                    0,
                                    new SimpleRecord(0, new byte[1]))
                            .buffer(),
                    0));
        }
        assertThat(states.oldestOpenTransaction()).isEqualTo(OptionalLong.of(10));
        states.expire(Search.at(0), 1);
        states.expire(Search.at(1), 1);
        assertThat(states.size()).as("an open transaction keeps its producer").isEqualTo(1);

        append(Batches.marker(12, 0, ID, 1, true, 7));
        assertThat(states.get(ID).coordinatorEpoch()).isEqualTo(7);
        assertThat(ProducerStates.fromBytes(states.toBytes())).contains(states);
        assertThat(states.oldestOpenTransaction()).isEmpty();
        assertThat(states.check(ID, (short) 1, 0, 0))
                .as("the marker's epoch starts anew")
                .isEqualTo(new ProducerVerdict.Accept(true));
        assertThat(states.check(ID, (short) 1, 12, 12)).isEqualTo(new ProducerVerdict.OutOfOrderSequence(ID, 0, 12));
    }

    /** The producer has written sequence 0 in epoch 3, and then opened a transaction with sequence 1. */
    @ParameterizedTest
    @CsvSource({
        // epoch, sequence, transactional, verdict
        "3, 0, false, Duplicate",
        "2, 2, false, InvalidEpoch",
        "3, 2, false, TransactionOpen",
        "3, 9, false, TransactionOpen",
        "4, 0, false, TransactionOpen",
        "3, 2, true,  Accept",
        "3, 9, true,  OutOfOrderSequence",
    })
    void openTransactionRefusesOtherBatches(short epoch, int sequence, boolean transactional, String verdict) {
        write(3, 0, 1);
        append(Batches.transactional(1, 0, 1, ID, 3, 1));
        ByteBuffer batch = transactional
                ? Batches.transactional(2, 0, 1, ID, epoch, sequence)
                : Batches.idempotent(2, 0, 1, ID, epoch, sequence);
        assertThat(states.check(BatchHeader.read(batch, 0)).toString()).startsWith(verdict);
    }

    @Test
    void openTransactionsAreListedOldestFirst() {
        append(Batches.transactional(0, 0, 1, 9, 0, 0));
        append(Batches.transactional(1, 0, 1, 5, 0, 0));
        append(Batches.transactional(2, 0, 1, 2, 0, 0));
        append(Batches.marker(3, 0, 5, 0, false, 0));
        List<Long> open = new ArrayList<>();
        states.copy().forEachOpen((id, state) -> open.add(id));
        assertThat(open).containsExactly(9L, 2L);
        assertThat(states.get(ID).epoch()).isEqualTo((short) -1);
    }

    @Test
    void silentProducersAreForgotten() {
        write(0, 0, 10);
        states.expire(Search.at(1_000), 100);
        assertThat(ProducerStates.fromBytes(states.toBytes())).contains(states);
        states.expire(Search.at(1_099), 100);
        assertThat(states.size()).isEqualTo(1);
        states.expire(Search.at(1_100), 100);
        assertThat(states.size()).isZero();
    }

    /** B44: a replica that catches up meets the producers of all the days that its log keeps. */
    @ParameterizedTest
    @CsvSource({"true, true, 1", "false, true, 0", "true, false, 0"})
    void onlyCopiedProducersGoByTheirTimestamps(boolean liveBefore, boolean liveAfter, int left) {
        states.expire(new Search(0, liveBefore, 10), Long.MAX_VALUE);
        write(0, 0, 10); // newest timestamp 9
        states.expire(new Search(0, liveAfter, 10), Long.MAX_VALUE);
        states.expire(new Search(StrandedBatches.KEPT_MS, true, 9), Long.MAX_VALUE);
        assertThat(states.size()).isOne();
        states.expire(new Search(StrandedBatches.KEPT_MS, true, 10), Long.MAX_VALUE);
        assertThat(states.size()).isEqualTo(left);
    }

    @Test
    void snapshotsRoundTripAndDamagedOnesAreRejected() {
        assertThat(ProducerStates.fromBytes(new ProducerStates().toBytes())).contains(new ProducerStates());
        for (int i = 0; i < 7; i++) {
            write(i / 4, 10 * (i % 4), 10);
        }
        byte[] bytes = states.toBytes();
        assertThat(ProducerStates.fromBytes(bytes)).contains(states);
        for (int length = 0; length < bytes.length; length++) {
            assertThat(ProducerStates.fromBytes(Arrays.copyOf(bytes, length))).isEmpty();
        }
        assertThat(ProducerStates.fromBytes(Arrays.copyOf(bytes, bytes.length + 1)))
                .isEmpty();
        bytes[0] = 9;
        assertThat(ProducerStates.fromBytes(bytes)).isEmpty();
    }

    @Test
    void copyIsIndependent() {
        write(0, 0, 10);
        ProducerStates copy = states.copy();
        write(0, 10, 10);
        assertThat(copy.check(ID, (short) 0, 10, 19)).isEqualTo(new ProducerVerdict.Accept(true));
        assertThat(copy).isNotEqualTo(states);
    }
}
