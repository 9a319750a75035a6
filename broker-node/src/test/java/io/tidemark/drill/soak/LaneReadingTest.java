package io.tidemark.drill.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.soak.SoakTopic.Keeping;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Gives the readers' check logs with planted faults, and logs that only retention or compaction has changed. */
@Tag("core")
class LaneReadingTest {
    private static final int WRITTEN = 2_000;

    /** The writer sends ten records a second, from time 0. */
    private static final long END_MS = WRITTEN * 100;

    private final Breaches breaches = new Breaches(words -> {});
    private Lane lane;
    private Reading reading;

    private void write(Keeping keeping) {
        lane = Lane.of(new SoakTopic("orders", 1, keeping, false)).get(0);
        reading = Reading.following(lane, "the reader", breaches);
        for (int number = 0; number < WRITTEN; number++) {
            lane.sending(number, number * 100L);
            lane.written(number, offset(number));
            lane.acknowledge(number);
        }
    }

    /** In a log of transactions, a marker follows every tenth record. */
    private long offset(long number) {
        return lane.hasNumbersAsOffsets() ? number : number + number / 10;
    }

    private void read(LongStream numbers) {
        numbers.forEach(number -> reading.add(offset(number), lane.key(number), lane.value(number)));
    }

    @ParameterizedTest
    @EnumSource
    void aWholeLogHolds(Keeping keeping) {
        write(keeping);
        read(LongStream.range(0, WRITTEN));
        reading.checkDeletions();
        assertThat(breaches.isEmpty()).isTrue();
        assertThat(reading.count()).isEqualTo(WRITTEN);
        assertThat(lane.readersBehind()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aGapAndAShortEndAreLosses(Keeping keeping) {
        write(keeping);
        read(LongStream.range(0, WRITTEN - 2).filter(number -> number != WRITTEN - 10));
        assertThat(lane.readersBehind()).containsExactly("the reader stands at record 1998 of 2000 in orders-0");
        reading.skipTo(WRITTEN);
        assertThat(breaches.count(Breach.LOST)).isEqualTo(3);
        assertThat(breaches.examples(Breach.LOST)).contains("the reader lacks records 1998 to 1999 of orders-0");
    }

    @ParameterizedTest
    @CsvSource({
        "ALL, 1, 1",
        "BY_SIZE, 824, 0",
        "BY_SIZE, 825, 1",
        "BY_SIZE_IN_TRANSACTIONS, 930, 0",
        "BY_SIZE_IN_TRANSACTIONS, 931, 1",
        "BY_TIME, 1410, 0",
        "BY_TIME, 1411, 1"
    })
    void retentionExcusesOnlyWhatItMayDelete(Keeping keeping, long first, long lost) {
        write(keeping);
        reading.metStart(0, offset(first), END_MS);
        read(LongStream.range(first, WRITTEN));

        assertThat(breaches.count(Breach.LOST)).isEqualTo(lost);
        assertThat(reading.deleted()).isEqualTo(first - lost);
    }

    @Test
    void onlyAGroupMayGetARecordTwice() {
        write(Keeping.ALL);
        read(LongStream.range(0, 5));
        reading.addOrRepeat(3, null, lane.value(3));
        assertThat(breaches.isEmpty()).isTrue();
        read(LongStream.of(4));
        assertThat(breaches.count(Breach.DUPLICATED)).isOne();
        assertThat(reading.count()).isEqualTo(5);
    }

    @Test
    void aRepeatedResultIsADuplicateAtAnyOffset() {
        write(Keeping.BY_SIZE_IN_TRANSACTIONS);
        reading.add(7, null, lane.value(0));
        assertThat(breaches.isEmpty()).isTrue();
        reading.add(9, null, lane.value(0));
        assertThat(breaches.count(Breach.DUPLICATED)).isOne();
    }

    @Test
    void otherBytesOffsetsAndPartitionsAreWrong() {
        write(Keeping.ALL);
        byte[] flipped = lane.value(0);
        flipped[RecordContents.VALUE_BYTES - 1] ^= 1;
        reading.add(0, null, flipped);
        reading.add(0, null, lane.value(1));
        reading.add(0, null, null);
        reading.add(
                0,
                null,
                Lane.of(new SoakTopic("orders", 2, Keeping.ALL, false)).get(1).value(0));
        reading.add(WRITTEN, null, lane.value(WRITTEN));
        assertThat(breaches.count(Breach.WRONG)).isEqualTo(5);
    }

    /** Returns the last record of each key that has a value. */
    private Collection<Long> compacted() {
        Map<ByteBuffer, Long> last = new HashMap<>();
        for (long number = 0; number < WRITTEN; number++) {
            last.put(ByteBuffer.wrap(lane.key(number)), number);
        }
        last.values().removeIf(number -> lane.value(number) == null);
        return new TreeSet<>(last.values());
    }

    @Test
    void compactionExcusesAllButTheLastValueOfEachKey() {
        write(Keeping.COMPACTED);
        assertThat(lane.due(0, WRITTEN).boxed())
                .containsExactlyElementsOf(compacted())
                .contains(100L);
    }

    @Test
    void aValueWithoutItsTombstoneHasComeBack() {
        write(Keeping.COMPACTED);
        Collection<Long> log = compacted();
        log.add(450L);
        read(log.stream().mapToLong(Long::longValue));
        reading.checkDeletions();
        assertThat(breaches.examples(Breach.WRONG))
                .containsExactly("the reader got record 450 at offset 450 of orders-0, but not its tombstone 850");
    }

    @ParameterizedTest
    @CsvSource({"BY_SIZE", "BY_SIZE_IN_TRANSACTIONS", "BY_TIME"})
    void retentionExcusesOnlyTheRecordsBelowALogStartThatTheReaderHasMet(Keeping keeping) {
        write(keeping);
        reading.metStart(0, offset(100), END_MS);
        read(LongStream.range(101, WRITTEN).filter(number -> number != 200));

        assertThat(breaches.examples(Breach.LOST))
                .containsExactly(
                        "the reader lacks records 100 to 100 of orders-0",
                        "the reader lacks records 200 to 200 of orders-0");
    }

    @ParameterizedTest
    @CsvSource({"BY_SIZE", "BY_SIZE_IN_TRANSACTIONS"})
    void retentionExcusesNoRecordThatTheReaderHadPassedBeforeItWasRefused(Keeping keeping) {
        write(keeping);
        reading.metStart(offset(40), offset(100), END_MS);

        assertThat(breaches.examples(Breach.LOST)).containsExactly("the reader lacks records 0 to 39 of orders-0");
    }

    @Test
    void deletedAbortDoesNotExcuseTheRecordThatWasWrittenAgain() {
        write(Keeping.BY_SIZE_IN_TRANSACTIONS);
        LongStream.range(500, WRITTEN).forEach(number -> lane.written(number, 3_000 + number));
        reading.metStart(0, 3_000, END_MS);
        read(LongStream.range(510, WRITTEN));

        assertThat(breaches.examples(Breach.LOST)).containsExactly("the reader lacks records 500 to 509 of orders-0");
    }

    @Test
    void theWriterWaitsOnlyForAQueue() {
        write(Keeping.BY_SIZE);
        read(LongStream.range(0, WRITTEN - Lane.MOST_AHEAD));
        assertThat(lane.hasRoom()).isTrue();

        lane.waitFor(reading::next);
        assertThat(lane.hasRoom()).isFalse();
        read(LongStream.of(reading.next()));
        assertThat(lane.hasRoom()).isTrue();
        assertThat(lane.topic().keptOffsets()).isGreaterThanOrEqualTo(Lane.MOST_AHEAD);
    }

    @Test
    void aReaderThatStandsStillInOnePartitionHasStalled() {
        long patienceMs = Breach.PATIENCE_S * 1_000L;
        write(Keeping.ALL);
        assertThat(lane.stalledReaders(0)).isEmpty();
        read(LongStream.of(0));
        assertThat(lane.stalledReaders(patienceMs + 1)).isEmpty();
        assertThat(lane.stalledReaders(2 * patienceMs + 2))
                .containsExactly("the reader stands at record 1 of 2000 in orders-0");
        assertThat(lane.stalledReaders(2 * patienceMs + 3)).isEmpty();
    }
}
