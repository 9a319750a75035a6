package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.compaction.Backlog;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.compaction.Round;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compacts small logs on a real disk (G1). */
@Tag("core")
class CompactionTest {
    private static final LogSettings SETTINGS =
            LogSettings.DEFAULTS.withRetention(-1, -1).withIndexSpacing(0, 0);

    private LogRig rig;
    private KeyedLog keyed;

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        rig = LogRig.created(root, SETTINGS);
        keyed = new KeyedLog(rig.log);
    }

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    private void restartWithoutIndex() throws IOException {
        rig.kill();
        rig.loseIndex();
        keyed = new KeyedLog(rig.open(LogRig.otherBoot(0)).log());
    }

    /** G1.10, G1.12, G1.15, G1.20, G1.21. */
    @Test
    void survivorsAreGatheredAndEveryOffsetStaysInOneBatch() throws IOException {
        keyed.write(0, "a=1 b=1", "=nokey", "c=1 d=1")
                .seal()
                .write(1, "a=2", "e=1 d", "e=2")
                .seal()
                .write(1, "a=3");

        keyed.compact();
        restartWithoutIndex();

        assertThat(keyed.shape())
                .containsExactly("0-3 1:b=1 3:c=1", "4-4", "5-5 5:a=2", "6-7 7:d", "8-8 8:e=2", "9-9 9:a=3");
        assertThat(rig.segmentFiles()).hasSize(2);
        assertThat(rig.log.times().offsetForTimestamp(2, 10).orElseThrow().offset())
                .isEqualTo(3);
    }

    /** G1.2. */
    @Test
    void recordsThatAreNotCommittedOrNotSyncedReplaceNothing() throws IOException {
        keyed.write(0, "a=1 b=1").seal().write(0, "a=2").seal().write(0, "b=2");
        rig.log.roll();

        keyed.compact(2, 1 << 20);
        assertThat(keyed.shape()).first().isEqualTo("0-1 0:a=1 1:b=1");
        keyed.compact();
        assertThat(keyed.shape()).containsExactly("0-2 1:b=1 2:a=2", "3-3 3:b=2");
    }

    /** G1.14. */
    @Test
    void retryOfAProducerIsRecognizedByTheCompactedLogAlone() throws IOException {
        for (int sequence = 0; sequence < 7; sequence++) {
            keyed.append(MemoryRecords.withIdempotentRecords(
                            sequence,
                            Compression.gzip().build(),
                            9,
                            (short) 0,
                            sequence,
                            0,
                            keyed.records("a=" + sequence))
                    .buffer());
        }
        ProducerStates before = rig.log.producers().copy();

        keyed.seal().compact();
        restartWithoutIndex();

        assertThat(keyed.shape()).containsExactly("0-1", "2-2", "3-3", "4-4", "5-5", "6-6 6:a=6");
        assertThat(rig.log.producers()).isEqualTo(before);
        LogRig.forgetProducers(rig.log);
        keyed.write(0, "a=7").seal().compact();
        assertThat(keyed.shape()).containsExactly("0-7 7:a=7");
    }

    /** G1.23. */
    @Test
    void consumersSkipEmptyBatchesAcrossSegmentsAndFollowersDoNot() throws IOException {
        rig.log.settings(SETTINGS.withSegment(100, 1000));
        keyed.write(0, "a=1")
                .write(1, "a=2")
                .seal()
                .write(2, "a=3")
                .seal()
                .write(3, "a=4")
                .seal()
                .compact();

        assertThat(((ReadResult.Slice) keyed.read(0, true)).firstBatchBase()).isEqualTo(3);
        assertThat(keyed.shape()).containsExactly("0-0", "1-1", "2-2", "3-3 3:a=4");
    }

    /** G1.24. */
    @Test
    void restOfABatchIsABatchOfItsOwn() throws IOException {
        ByteBuffer whole = MemoryRecords.withIdempotentRecords(
                        10, Compression.lz4().build(), 9, (short) 0, 5, 0, keyed.records("a=1 b=1 c"))
                .buffer();

        RecordBatch rest = MemoryRecords.readableRecords(BatchBuilder.rest(whole, 11))
                .batches()
                .iterator()
                .next();

        rest.ensureValid();
        assertThat(KeyedLog.shape(rest)).isEqualTo("11-12 11:b=1 12:c");
        assertThat(rest.lastSequence()).isEqualTo(7);
    }

    /** G1.37: the log is compacted up to 2, and has copied from 3 on what its leader had compacted up to 6. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 2", "3, 3", "4, 3", "5, 3", "6, 6", "9, 7"})
    void logIsCutOnlyWhereItIsComplete(long target, long end) throws IOException {
        keyed.write(0, "a=1").write(1, "a=2").seal().compact();
        keyed.write(1, "b=1");
        rig.log.cleaned().completeFrom(3, 6);
        keyed.write(1, "c=1", "d=1", "e=1", "f=1");
        restartWithoutIndex();

        assertThat(rig.log.truncation().to(target)).isEqualTo(end);
        assertThat(rig.log.cleaned().completeFrom()).isLessThanOrEqualTo(end);
    }

    @Test
    void unfinishedCopyIsNeitherReportedNorCompacted() throws IOException {
        keyed.write(0, "a=1");
        rig.log.cleaned().completeFrom(1, 9);
        keyed.write(0, "a=2").seal();

        assertThat(keyed.compact()).isZero();
        assertThat(rig.opened.report(1, LogRig.ID).logEnd()).isEqualTo(1);
        assertThat(rig.log.truncation().to(2)).isEqualTo(1);
    }

    /** G1.41, G1.42. */
    @Test
    void moreKeysThanFitTakeMoreRounds() throws IOException {
        String batch = IntStream.range(0, 2_000).mapToObj(key -> key + "=x").collect(Collectors.joining(" "));
        keyed.write(0, batch, batch).seal();

        assertThat(keyed.compact(Long.MAX_VALUE, 50_000)).isEqualTo(4);
        assertThat(KeyedLog.seen(keyed.batches()))
                .hasSize(2_000)
                .first()
                .asString()
                .startsWith("2000:0=x");
    }

    /** G1.44. */
    @Test
    void segmentWithoutReplacedRecordsStaysTheFileThatItIs() throws IOException {
        rig.log.settings(SETTINGS.withSegment(200, 1000));
        keyed.write(0, "a=1", "b=1").seal().write(0, "c=1", "c=2").seal();
        Segment first = rig.log.segments().first();

        keyed.compact();

        assertThat(rig.log.segments().first()).isSameAs(first);
        assertThat(keyed.shape()).containsExactly("0-0 0:a=1", "1-1 1:b=1", "2-3 3:c=2");
    }

    /** G1.6. */
    @Test
    void compactedSegmentsStillExpireByTheirOwnAge() throws IOException {
        rig.log.settings(SETTINGS.withSegment(1 << 20, 1).withRetention(10, -1));
        keyed.write(0, "a=1")
                .seal()
                .write(0, "b=1")
                .seal()
                .write(0, "a=2")
                .seal()
                .compact();

        LogRig.deleteOldSegments(rig.log, 12, 3, Runnable::run);

        assertThat(keyed.shape()).containsExactly("2-2 2:a=2");
    }

    /** G2.20. */
    @Test
    void rewrittenAndMovedSegmentsKeepTheArrivalOfTheirRecords(@TempDir Path other) throws IOException {
        rig.log.settings(SETTINGS.withSegment(1, 1));
        keyed.write(0, "a=1").write(0, "b=1").seal().write(0, "a=2").seal();
        rig.disk.setWrittenMs(rig.directory.resolve(Segment.fileName(0)), 5_000);
        keyed.compact();
        assertThat(keyed.shape()).noneMatch(batch -> batch.contains("a=1"));

        Arrivals arrivals = new Arrivals(rig.log, 3);
        assertThat(arrivals.of(1)).isEqualTo(5_000);
        assertThat(List.of(arrivals.before(5_000), arrivals.before(5_001))).containsExactly(0L, 2L);
        assertThat(new Arrivals(rig.log, 1).before(5_001)).as("uncommitted").isEqualTo(1);

        LogCopy copy = rig.log.copyTo(rig.disk, other, new MemoryOffsetIndex());
        copy.rest().run();
        copy.close();
        assertThat(rig.disk.writtenMs(other.resolve(Segment.fileName(0)))).isEqualTo(5_000);
    }

    private NewSegment firstNewSegment(DiskRoom room) throws IOException {
        SealedLog sealed = rig.log.sealed(Long.MAX_VALUE);
        try (Round round = new Round(sealed, Backlog.of(sealed, 0), room, 1 << 20, new Random(1))) {
            return round.work(1 << 20);
        }
    }

    /** G1.51. */
    @Test
    void originalsAreReadUntilTheLoopTakesTheNewSegment() throws IOException {
        List<String> before =
                keyed.write(0, "a=1", "b=1").seal().write(0, "a=2").seal().shape();
        ReadResult.Slice held = (ReadResult.Slice) keyed.read(0, false);
        SegmentSwap swap =
                rig.log.cleaned().swap(firstNewSegment(new DiskRoom(0)), 3).orElseThrow();

        swap.run();
        assertThat(keyed.shape()).isEqualTo(before);
        rig.log.cleaned().completed(swap, Runnable::run);

        assertThat(keyed.shape()).containsExactly("0-2 1:b=1 2:a=2");
        assertThat(Batches.describe(LogRig.bytes(held))).containsExactly("0-0@0", "1-1@0");
    }

    /** G1.55. */
    @Test
    void truncationEndsARound() throws IOException {
        rig.log.settings(SETTINGS.withSegment(100, 1000));
        keyed.write(0, "a=1").seal().write(0, "a=2").seal();
        NewSegment withoutFirstValue = firstNewSegment(new DiskRoom(0));

        rig.log.truncation().to(1);

        assertThat(rig.log.cleaned().swap(withoutFirstValue, 2)).isEmpty();
    }

    /** G1.61: the positions are in the offset, the length, the leader epoch and a record. */
    @ParameterizedTest
    @ValueSource(ints = {7, 8, 15, 68})
    void damagedBatchIsNotCopied(int position) throws IOException {
        keyed.write(0, "a=1", "a=2").seal();
        LogRig.damage(rig.segment(0), position);

        assertThatThrownBy(keyed::compact).isInstanceOf(DamagedLogException.class);
        assertThat(damageFoundAt(0)).containsExactly(new OffsetRange(0, 1));
        assertThat(keyed.compact()).as("rounds that leave the segment alone").isEqualTo(1);
    }

    /** G2.7: the original has 152 bytes, the new segment 76. */
    @Test
    void newSegmentMayTakeHalfOfTheReserve() throws IOException {
        keyed.write(0, "a=1", "a=2").seal();
        DiskRoom room = new DiskRoom(1_000);

        room.update(1_000_000, 550);
        assertThatThrownBy(() -> firstNewSegment(room)).hasMessageContaining("log.dir.reserve.bytes");
        room.update(1_000_000, 600);
        assertThat(firstNewSegment(room)).isNotNull();
    }

    /** Like Kafka, a broker accepts plain batches whatever offsets their records claim. The values are zigzag bytes. */
    @ParameterizedTest
    @ValueSource(bytes = {0, 1, 100})
    void wrongOffsetsInsideABatchCostNoRecord(byte delta) throws IOException {
        keyed.write(0, "x=1");
        ByteBuffer batch = MemoryRecords.withRecords(1, Compression.NONE, 0, keyed.records("a=1 b=1"))
                .buffer();
        int recordBytes = (batch.limit() - BatchHeader.SIZE) / 2;
        batch.put(BatchHeader.SIZE + 3, delta).put(BatchHeader.SIZE + recordBytes + 3, delta);
        BatchHeader.read(batch, 0).seal(batch);
        keyed.append(batch);

        keyed.write(0, "a=2").seal().compact();

        assertThat(keyed.shape()).containsExactly("0-3 0:x=1 2:b=1 3:a=2");
    }

    @Test
    void startAfterAKillRestoresTheIndexAndTheHighWatermarkOfACompactedLog() throws IOException {
        keyed.write(0, "a=1", "a=2").seal().write(0, "b=1").seal().compact(2, 1 << 20);
        rig.kill();

        assertThat(rig.open(LogRig.sameBoot()).highWatermark()).isEqualTo(2);
        assertThat(rig.index.entries(LogRig.ID, 0)).isNotEmpty();
    }

    @Test
    void largestTimestampIsNotThatOfAnEmptiedBatch() throws IOException {
        keyed.append(MemoryRecords.withIdempotentRecords(
                        0, Compression.NONE, 9, (short) 0, 0, 0, KeyedLog.record(999, "a=1"))
                .buffer());
        keyed.write(0, "a=2").seal().compact();
        restartWithoutIndex();

        assertThat(rig.log.times().offsetOfMaxTimestamp(2).orElseThrow().offset())
                .isEqualTo(1);
    }

    /** R6.41: a consumer that asks for offset 0 is given the batch behind the empty one. */
    @Test
    void checkOfAnEmptyBatchFindsDamageBehindIt() throws IOException {
        keyed.write(0, "a=1").write(1, "a=2").seal().compact();
        LogRig.damage(rig.segment(0), 2 * BatchHeader.SIZE + 7);

        assertThat(damageFoundAt(0)).containsExactly(new OffsetRange(1, 2));
    }

    private List<OffsetRange> damageFoundAt(long offset) throws IOException {
        BatchCheck check = rig.log.damage().check(offset);
        check.run();
        rig.log.damage().completed(check);
        return rig.log.damage().offsets();
    }

    @Test
    void toolsChangeNothingInADirectory() throws IOException {
        Path deleted = Files.createFile(rig.directory.resolve(Segment.fileName(7) + ".deleted"));
        Path cleaned = Files.createFile(rig.directory.resolve(Segment.fileName(0) + NewSegment.SUFFIX));

        PartitionFiles.open(rig.disk, rig.directory).close();

        assertThat(List.of(deleted, cleaned)).allMatch(Files::exists);
    }
}
