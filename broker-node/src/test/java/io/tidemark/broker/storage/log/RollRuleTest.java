package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a new segment begins because of its age: at a batch, and by the clock. {@code segment.ms} is 1000. */
@Tag("core")
class RollRuleTest {
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withSegment(1 << 20, 1000);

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

    /** G2.2: the incoming batch counts, not only those that are in the segment already. */
    @ParameterizedTest
    @CsvSource({
        "5000, 6000, false",
        "5000, 6001, true",
        "5000, 9000000, true",
        // A batch from the past, and one without a timestamp.
        "5000, 10, false",
        "5000, -1, false",
        "-1, 9000000, false",
        "0, 1001, true",
    })
    void batchBeginsASegmentIfItIsLaterByMoreThanSegmentMs(long first, long incoming, boolean rolls)
            throws IOException {
        assertThat(rig.log.needsRoll(1, incoming)).as("an empty segment").isFalse();
        rig.append(0, Batches.batch(0, 0, 1, first));
        assertThat(rig.log.needsRoll(1, incoming)).isEqualTo(rolls);
    }

    /** G1.5: nothing is appended after the first record. */
    @Test
    void clockRollsASilentSegment() throws IOException {
        retain(10_000);
        rig.append(0, Batches.batch(0, 0, 1, 10_000));
        retain(11_000);
        assertThat(rig.log.segmentCount()).isEqualTo(1);
        retain(11_001);
        assertThat(rig.log.segmentCount()).isEqualTo(2);
        retain(99_000);
        assertThat(rig.log.segmentCount()).as("an empty segment stays").isEqualTo(2);
    }

    @Test
    void clockRollsTheSegmentOfAnEarlierRun() throws IOException {
        rig.append(0, Batches.batch(0, 0, 1, 10_000));
        rig.log.close();
        rig.open(LogRig.clean());
        retain(11_001);
        assertThat(rig.log.segmentCount()).isEqualTo(2);
    }

    @Test
    void clockRollsRecordsWithoutTimestampsOnceTheyWereSeenLongEnough() throws IOException {
        rig.append(0, Batches.batch(0, 0, 1, -1));
        retain(10_000);
        retain(11_000);
        assertThat(rig.log.segmentCount()).isEqualTo(1);
        retain(11_001);
        assertThat(rig.log.segmentCount()).isEqualTo(2);
    }

    /** Otherwise each look would begin a segment, 288 a day. */
    @Test
    void recordsFromThePastGetOneSegmentInSegmentMs() throws IOException {
        for (long nowMs = 1_000_000; nowMs < 1_010_000; nowMs += 100) {
            retain(nowMs);
            rig.append(0, Batches.batch(rig.log.logEndOffset(), 0, 1, 5));
        }
        assertThat(rig.log.segmentCount()).isBetween(9, 11);
    }

    @Test
    void withoutAReliableClockNothingIsRolled() throws IOException {
        rig.append(0, Batches.batch(0, 0, 1, 0));
        retain(SegmentLog.NO_CLOCK);
        assertThat(rig.log.segmentCount()).isEqualTo(1);
    }

    private void retain(long nowMs) throws IOException {
        if (rig.log.retention().due(nowMs, 0)) {
            LogRig.deleteOldSegments(rig.log, nowMs, 0, Runnable::run);
        }
    }
}
