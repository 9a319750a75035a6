package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TrustedTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which segments retention deletes, when it has to look, and what becomes of the files; retention.ms is 1000. */
@Tag("core")
class LogRetentionTest {
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withRetention(1000, -1);
    private static final long ALL = Long.MAX_VALUE;

    @TempDir
    Path root;

    private LogRig rig;

    @BeforeEach
    void create() throws IOException {
        rig = LogRig.created(root, SETTINGS);
    }

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    /** Appends segments of one record each, and an empty one. */
    private void segments(long... timestamps) throws IOException {
        for (long timestamp : timestamps) {
            rig.append(0, Batches.batch(rig.log.logEndOffset(), 0, 1, timestamp));
            rig.log.roll();
        }
    }

    private int retain(long nowMs) throws IOException {
        return LogRig.deleteOldSegments(rig.log, nowMs, ALL, Runnable::run).segments();
    }

    /** R3.18: otherwise a short retention would fill the disk for a day after a downtime. */
    @Test
    void gapOfTheClockKeepsOnlyTheRecordsFromBeforeItsEnd() throws IOException {
        segments(900, 50_100, 51_500);
        rig.log.retention().lengthen(TrustedTime.at(1_000).jumpedTo(50_000));
        assertThat(retain(50_800)).isZero();
        assertThat(retain(51_600)).isEqualTo(2);
    }

    /** G2.1: their age counts from the check that found them sealed, whatever happens later. */
    @Test
    void segmentsWithoutTimestampsExpire() throws IOException {
        segments(-1, -1, -1);
        assertThat(rig.log.retention().due(5_000, ALL)).isTrue();
        assertThat(retain(5_000)).isZero();
        assertThat(rig.log.retention().due(6_000, ALL)).isFalse();
        segments(-1);
        assertThat(retain(5_500)).isZero();

        rig.log.close();
        rig.open(LogRig.clean());
        assertThat(retain(6_000)).isZero();
        assertThat(retain(6_001)).as("those of the first check").isEqualTo(3);
        assertThat(retain(6_501)).isEqualTo(1);
    }

    /** What the index knew of their age is gone. */
    @Test
    void segmentsWithoutTimestampsExpireTogetherAfterTheIndexWasLost() throws IOException {
        segments(-1, -1, 9_000);
        retain(5_000);
        rig.log.close();
        rig.loseIndex();
        rig.open(LogRig.clean());
        assertThat(retain(7_000)).isZero();
        assertThat(rig.log.retention().due(8_000, ALL)).isFalse();
        assertThat(retain(8_001)).isEqualTo(2);
    }

    @Test
    void logIsLeftAloneIfThereIsNothingToDelete() throws IOException {
        segments(5_000, 5_500);
        assertThat(rig.log.retention().due(6_000, ALL)).isFalse();
        assertThat(rig.log.retention().due(6_001, ALL)).isTrue();
        assertThat(rig.log.retention().due(6_001, 0))
                .as("above the high watermark")
                .isFalse();
        assertThat(rig.log.retention().due(SegmentLog.NO_CLOCK, ALL)).isFalse();
        rig.log.raiseLogStart(1);
        assertThat(rig.log.retention().due(SegmentLog.NO_CLOCK, 0)).isTrue();
    }

    @Test
    void firstCheckAfterAStartFindsOutHowOldTheLogIs() throws IOException {
        segments(5_000, 5_500);
        rig.log.close();
        rig.open(LogRig.clean());
        assertThat(rig.log.retention().due(6_000, ALL)).isTrue();
        assertThat(retain(6_000)).isZero();
        assertThat(rig.log.retention().due(6_000, ALL)).isFalse();
        assertThat(retain(6_001)).isEqualTo(1);
    }

    /** G2.3 */
    @Test
    void recordFromTheFutureIsNamed() throws IOException {
        long year = 365L * 86_400_000;
        segments(5_000, year, 6_000);
        assertThat(retain(10_000)).isEqualTo(1);
        assertThat(rig.log.retention().heldBy()).contains(new TimestampLookup.Found(1, year, 0));
        assertThat(rig.log.retention().due(10_000, ALL)).isFalse();
        assertThat(retain(year + 1_001)).isEqualTo(2);
        assertThat(rig.log.retention().heldBy()).isEmpty();
    }

    /** G2.6 */
    @Test
    void retentionBytesCountsTheActiveSegment() throws IOException {
        segments(0, 0);
        long size = rig.log.sizeInBytes() / 2;
        rig.log.settings(SETTINGS.withRetention(-1, 2 * size));
        assertThat(rig.log.retention().due(0, ALL)).isFalse();
        rig.append(0, Batches.batch(2, 0, 1, 0));
        assertThat(retain(0)).isEqualTo(1);
        rig.log.settings(SETTINGS.withRetention(-1, 0));
        assertThat(retain(0)).as("as on Kafka, nothing is kept").isEqualTo(2);
        assertThat(rig.log.logStartOffset()).isEqualTo(3);
    }

    /** G2.4: the partition is paused during a round. */
    @Test
    void roundDeletesALimitedNumberOfSegments() throws IOException {
        for (int i = 0; i < LogRetention.MOST + 3; i++) {
            segments(0);
        }
        assertThat(retain(5_000)).isEqualTo(LogRetention.MOST);
        assertThat(rig.log.retention().due(5_000, ALL)).isTrue();
        assertThat(retain(5_000)).isEqualTo(3);
        assertThat(rig.log.retention().due(5_000, ALL)).isFalse();
    }

    /** G2.4 */
    @Test
    void fileIsDeletedBesideTheLogAfterItsLastReader() throws IOException {
        segments(0, 0);
        List<Runnable> beside = new ArrayList<>();
        ReadResult.Slice slice = rig.readSlice(1, ALL, 1, true);
        LogRig.deleteOldSegments(rig.log, 5_000, ALL, beside::add);
        assertThat(rig.segmentFiles()).containsExactly("00000000000000000002.log");
        assertThat(beside).as("the second segment is being read").hasSize(1);
        beside.get(0).run();
        assertThat(waiting()).containsExactly("00000000000000000001.log.deleted");
        assertThat(Batches.describe(LogRig.bytes(slice))).containsExactly("1-1@0");
        slice.slice().release();
        beside.get(1).run();
        assertThat(waiting()).isEmpty();
    }

    /** Otherwise a reader on another thread would take the missing file for a failure of the disk. */
    @Test
    void readerThatHasNotOpenedTheFileYetStillCan() throws IOException {
        segments(0);
        rig.log.close();
        rig.open(LogRig.clean());
        Segment segment = rig.log.segments().first();
        segment.retain();
        assertThat(retain(5_000)).isEqualTo(1);
        assertThat(segment.file().size()).isEqualTo(segment.size);
        segment.release();
        assertThat(waiting()).isEmpty();
    }

    @Test
    void nextStartDeletesTheFilesThatAreLeft() throws IOException {
        segments(0, 0);
        LogRig.deleteOldSegments(rig.log, 5_000, ALL, task -> {});
        assertThat(waiting()).hasSize(2);
        rig.kill();
        rig.open(LogRig.sameBoot());
        assertThat(waiting()).isEmpty();
        assertThat(rig.log.logStartOffset()).isEqualTo(2);
    }

    /** An earlier file of the same name may still wait for its reader. */
    @Test
    void logThatWasRestartedAtTheSameOffsetIsDeletedAgain() throws IOException {
        segments(0);
        LogRig.deleteOldSegments(rig.log, 5_000, ALL, task -> {});
        rig.log.truncation().fullyAndStartAt(0);
        segments(0);
        assertThat(retain(5_000)).isEqualTo(1);
        assertThat(waiting()).isEmpty();
    }

    private List<String> waiting() throws IOException {
        try (var files = Files.list(rig.directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".deleted"))
                    .sorted()
                    .toList();
        }
    }
}
