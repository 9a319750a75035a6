package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The disk returns other bytes than were written, without an error. This was once treated as a failing disk, which
 * stopped the broker, and stopped it again at the next start. Now only the damaged offsets cannot be read.
 */
@Tag("cluster")
class DamagedSegmentTest {
    private static final int BATCHES = 12;
    private static final int RECORDS = 4;

    @TempDir
    Path root;

    private LogRig rig;
    private final int batchBytes = Batches.batch(0, 0, RECORDS, 0).remaining();

    /** Creates a log with offsets 0 to 47 in three segments of four batches. */
    @BeforeEach
    void fill() throws IOException {
        rig = LogRig.created(root, LogSettings.DEFAULTS.withIndexSpacing(200, 400));
        for (int i = 0; i < BATCHES; i++) {
            if (i == 4 || i == 8) {
                rig.log.roll();
            }
            rig.append(i / 6, RECORDS);
        }
    }

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    private void damage(int batch, int position) throws IOException {
        LogRig.damage(rig.segment(batch / 4 * 16L), (long) batch % 4 * batchBytes + position);
    }

    /** Reads from every offset and returns the offsets that cannot be read. */
    private List<Long> refused() throws IOException {
        List<Long> refused = new ArrayList<>();
        for (long offset = 0; offset < rig.log.logEndOffset(); offset++) {
            ReadResult result = rig.read(offset, Long.MAX_VALUE, 1 << 20, true);
            if (result instanceof ReadResult.Damaged damaged) {
                assertThat(damaged.offsets().from()).isLessThanOrEqualTo(offset);
                refused.add(offset);
            } else {
                ReadResult.Slice slice = (ReadResult.Slice) result;
                assertThat(Batches.describe(LogRig.bytes(slice))).isNotEmpty();
                assertThat(slice.nextOffset()).isGreaterThan(offset);
                slice.slice().release();
            }
        }
        return refused;
    }

    private void check(long offset) throws IOException {
        BatchCheck check = rig.log.damage().check(offset);
        check.run();
        rig.log.damage().completed(check);
    }

    private static List<Long> offsetsOf(int batch) {
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < RECORDS; i++) {
            offsets.add((long) batch * RECORDS + i);
        }
        return offsets;
    }

    /** Positions in the header: offset, length, magic, checksum; then positions that the checksum covers. */
    @ParameterizedTest
    @ValueSource(ints = {7, 10, 11, 16, 18, 22, 26, 60, 80, 130})
    void onlyTheDamagedBatchCannotBeRead(int position) throws IOException {
        for (int batch : new int[] {0, 2, 3, 5, 11}) {
            damage(batch, position);
            check(batch * RECORDS + 1L);
            assertThat(rig.log.damage().offsets())
                    .containsExactly(new OffsetRange((long) batch * RECORDS, (batch + 1L) * RECORDS));
            assertThat(refused()).isEqualTo(offsetsOf(batch));
            damage(batch, position);
            rig.log.segments().all().forEach(segment -> segment.gaps(List.of()));
        }
    }

    /** R5.35. Positions: offset, producer id, producer epoch, sequence. */
    @ParameterizedTest
    @ValueSource(ints = {7, 48, 52, 56})
    void producersAreNotRebuiltFromDamagedHeaders(int position) throws IOException {
        rig.log.roll();
        for (int i = 0; i < 3; i++) {
            rig.append(1, Batches.idempotent(48 + i, 1, 1, 7, (short) 0, i));
        }
        LogRig.damage(rig.segment(48), position);
        rig.log.truncation().to(50);
        assertThat(rig.log.damage().offsets()).containsExactly(new OffsetRange(48, 49));
        assertThat(rig.log.producers().size()).isOne();
        rig.log
                .producers()
                .forEach((id, state) -> assertThat(state.batches())
                        .extracting(ProducerState.Batch::firstOffset)
                        .containsExactly(49L));
    }

    /** B10. */
    @Test
    void damagedRecordDoesNotMoveTheStartOfItsEpoch() throws IOException {
        damage(6, 80);
        rig.log.close();
        Files.delete(rig.directory.resolve("leader-epoch-checkpoint"));
        rig.open(LogRig.clean());
        assertThat(rig.log.epochs().epochAt(24)).isOne();
    }

    @Test
    void rebuiltProducersNeedNoSealedSegmentAgain() throws IOException {
        rig.log.roll();
        rig.append(1, Batches.idempotent(48, 1, 1, 7, (short) 0, 0));
        rig.log.roll();
        rig.append(1, 1);
        ProducerStates before = rig.log.producers().copy();
        rig.kill();
        rig.loseIndex();
        rig.open(LogRig.sameBoot());
        rig.killAfterIndexFlush();
        LogRig.damage(rig.segment(48), 56);
        rig.open(LogRig.sameBoot());
        assertThat(rig.log.producers()).isEqualTo(before);
    }

    @Test
    void checkOfAWholeBatchReadsNothingElse() throws IOException {
        damage(1, 80);
        rig.disk.bytesRead = 0;
        check(8);
        assertThat(rig.disk.bytesRead).isLessThan(3 * BatchScanner.NEAR);
        assertThat(rig.log.damage().offsets()).as("of another batch").isEmpty();
    }

    @Test
    void damagedHeaderIsNotTreatedAsDiskFailure() throws IOException {
        damage(9, 16);
        assertThat(catchThrowable(() -> rig.log.read(37, Long.MAX_VALUE, 100, true)))
                .isInstanceOf(DamagedLogException.class);
        check(37);
        assertThat(refused()).isEqualTo(offsetsOf(9));
    }

    @Test
    void theEndOfASealedSegmentMayBeMissing() throws IOException {
        try (FileChannel file = FileChannel.open(rig.segment(16), StandardOpenOption.WRITE)) {
            file.truncate(2L * batchBytes + 3);
        }
        check(25);
        assertThat(rig.log.damage().offsets()).containsExactly(new OffsetRange(24, 32));
    }

    /** The epochs before the damage must not make the first batch of the segment look out of order. */
    @Test
    void batchesBehindDamageStayAfterAnOrderlyStopWithoutItsIndex() throws IOException {
        for (int i = 0; i < 3; i++) {
            rig.append(2, RECORDS);
        }
        LogRig.damage(rig.segment(32), 5L * batchBytes + 16);
        rig.log.close();
        rig.loseIndex();
        rig.open(new LogRecovery.Known(true, true, 0, 0, 60));
        assertThat(rig.log.logEndOffset()).isEqualTo(60);
        assertThat(refused()).isEqualTo(offsetsOf(13));
        assertThat(rig.log.epochs().entries()).hasSize(3);
    }

    @Test
    void retentionAndTimestampLookupSkipDamage() throws IOException {
        damage(1, 16);
        damage(5, 100);
        rig.log.close();
        rig.loseIndex();
        rig.open(new LogRecovery.Known(true, true, 0, 0, 48));
        assertThat(rig.log.times().offsetForTimestamp(20, 99)).contains(new TimestampLookup.Found(24, 24, 1));
        assertThat(rig.log.times().offsetForTimestamp(5, 99)).contains(new TimestampLookup.Found(8, 8, 0));
        rig.log.settings(rig.settings.withRetention(-1, 1));
        assertThat(LogRig.deleteOldSegments(rig.log, 1_000, 48, Runnable::run).segments())
                .isEqualTo(2);
    }

    @Test
    void truncationIntoDamageCutsWhereTheDamageStarts() throws IOException {
        damage(9, 16);
        assertThat(rig.log.truncation().to(38)).isEqualTo(36);
        rig.append(3, RECORDS);
        assertThat(refused()).isEmpty();
        assertThat(rig.log.damage().offsets()).isEmpty();
    }

    /** With and without the index, and with damage in any batch. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void logOpensWithAnyDamageAfterAnOrderlyStop(boolean indexed) throws IOException {
        Random random = new Random(7);
        rig.log.close();
        List<byte[]> whole = new ArrayList<>();
        for (long base : new long[] {0, 16, 32}) {
            whole.add(Files.readAllBytes(rig.segment(base)));
        }
        for (int round = 0; round < 60; round++) {
            int batch = random.nextInt(BATCHES - 1);
            int from = random.nextInt(batchBytes);
            for (int i = 0; i < 1 + random.nextInt(3); i++) {
                damage(batch, random.nextInt(batchBytes - from) + from);
            }
            if (!indexed) {
                rig.loseIndex();
            }
            rig.open(new LogRecovery.Known(true, true, 48, 0, 48));
            assertThat(rig.log.logEndOffset())
                    .as("batch %d from %d", batch, from)
                    .isEqualTo(48);
            check(batch * (long) RECORDS);
            assertThat(offsetsOf(batch)).containsAll(refused());
            rig.log.close();
            for (int i = 0; i < 3; i++) {
                Files.write(rig.segment(i * 16L), whole.get(i));
            }
        }
    }
}
