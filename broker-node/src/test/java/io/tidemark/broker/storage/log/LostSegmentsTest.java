package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.storage.log.CrashRig.Crash;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deletes segment files of a stopped broker (G3.13, G3.14). The log has segments at the offsets 0, 8, 15 and 20, and
 * ends at 29. Its stored high watermark and recovery point are 26.
 */
@Tag("cluster")
class LostSegmentsTest {
    private static final Path FOLDER = CrashRig.ROOT.resolve(CrashRig.NAME.toString());

    /** How a run ends. */
    enum Stop {
        ORDERLY,
        KILLED,
        /** The broker has acknowledged only synced records. */
        POWER_LOST
    }

    private CrashRig rig;

    private SegmentLog log() {
        return rig.log().log;
    }

    private void create(Stop stop) throws IOException {
        rig = new CrashRig(1, stop == Stop.POWER_LOST);
    }

    private void stop(Stop stop) throws IOException {
        if (stop == Stop.ORDERLY) {
            for (LogCourse course : rig.logs.values()) {
                course.log.close();
            }
            rig.directory.closeCleanly(5);
        } else if (stop == Stop.KILLED) {
            rig.crash(Crash.PROCESS);
        } else {
            rig.log().flush();
            rig.crash(Crash.POWER);
        }
    }

    private void restartWithout(Stop stop, long... bases) throws IOException {
        stop(stop);
        for (long base : bases) {
            rig.disk.lose(FOLDER.resolve(Segment.fileName(base)));
        }
        rig.start();
    }

    private boolean doubted() {
        return rig.directory.state().doubted().contains(new LogRef(CrashRig.NAME.topic(), CrashRig.NAME.partition()));
    }

    /** Adds segments at 29, 31 and 33, of which no checkpoint knows. */
    private void rollThreeTimes() throws IOException {
        for (int epoch = 3; epoch < 6; epoch++) {
            log().roll();
            rig.log().append(epoch, 2);
        }
    }

    static Stream<Arguments> committedSegments() {
        return Stream.of(Stop.values())
                .flatMap(stop -> Stream.of(new OffsetRange(0, 8), new OffsetRange(8, 15), new OffsetRange(15, 20))
                        .map(lost -> Arguments.of(stop, lost)));
    }

    @ParameterizedTest
    @MethodSource("committedSegments")
    void committedSegmentBecomesDamageAndAllElseStays(Stop stop, OffsetRange lost) throws IOException {
        create(stop);
        EpochHistory epochs = log().epochs();

        try (LogLines lines = new LogLines()) {
            restartWithout(stop, lost.from());
            assertThat(lines.all()).anyMatch(line -> line.contains(FOLDER + " has lost") && line.contains("" + lost));
        }

        for (boolean first : List.of(true, false)) {
            assertThat(doubted()).as("the controllers judge the loss once").isEqualTo(first);
            assertThat(log().logStartOffset()).isZero();
            assertThat(log().logEndOffset()).isEqualTo(29);
            assertThat(log().epochs()).isEqualTo(epochs);
            assertThat(log().damage().offsets()).containsExactly(lost);
            assertThat(log().read(lost.from(), 29, 100, true)).isEqualTo(new ReadResult.Damaged(lost));
            rig.directory.judged(6, stop == Stop.POWER_LOST);
            restartWithout(stop);
        }
    }

    /** The kinds of damage in the segment at offset 8, whose batches begin at 8 and 10. */
    enum Damage {
        FIRST_BATCH,
        LAST_BATCH,
        /** The file ends inside its last batch, and so matches no summary. */
        CUT,
        UNREADABLE
    }

    /** Damages the segment at offset 8 of a stopped broker, and starts the broker without these segments. */
    private void restartWithDamage(Stop stop, Damage damage, boolean summarized, long... lost) throws IOException {
        create(stop);
        int size = log().segments().holding(8).size;
        rig.index.flush();
        stop(stop);
        Path file = FOLDER.resolve(Segment.fileName(8));
        switch (damage) {
            case FIRST_BATCH -> rig.disk.rot(file, BatchHeader.SIZE);
            case LAST_BATCH -> rig.disk.rot(file, size - 1);
            case CUT -> rig.disk.cut(file, size - 1);
            case UNREADABLE -> rig.disk.failReads(file, size - 1, size);
        }
        if (!summarized) {
            rig.index.deleteSegment(CrashRig.ID, 8);
        }
        for (long base : lost) {
            rig.disk.lose(FOLDER.resolve(Segment.fileName(base)));
        }
        rig.start();
    }

    private static Stream<Arguments> withEachStop(Damage damage, boolean summarized) {
        return Stream.of(Stop.values()).map(stop -> Arguments.of(stop, damage, summarized));
    }

    static Stream<Arguments> damageWithAKnownEnd() {
        return Stream.of(
                        withEachStop(Damage.FIRST_BATCH, true),
                        withEachStop(Damage.FIRST_BATCH, false),
                        withEachStop(Damage.LAST_BATCH, true),
                        withEachStop(Damage.UNREADABLE, true))
                .flatMap(cases -> cases);
    }

    @ParameterizedTest
    @MethodSource("damageWithAKnownEnd")
    void damageInTheSegmentBeforeDoesNotHideTheLoss(Stop stop, Damage damage, boolean summarized) throws IOException {
        restartWithDamage(stop, damage, summarized, 15);

        assertThat(log().damage().lost()).containsExactly(new OffsetRange(15, 20));
        assertThat(doubted()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("damageWithAKnownEnd")
    void damageAloneIsNoLoss(Stop stop, Damage damage, boolean summarized) throws IOException {
        restartWithDamage(stop, damage, summarized);

        assertThat(log().damage().lost()).isEmpty();
        assertThat(doubted()).isFalse();
    }

    /** Neither the file nor the index says where the damaged segment ends. */
    @ParameterizedTest
    @CsvSource({
        "ORDERLY, LAST_BATCH, false",
        "KILLED, LAST_BATCH, false",
        "POWER_LOST, LAST_BATCH, false",
        "ORDERLY, CUT, true",
        "KILLED, CUT, false",
        "ORDERLY, UNREADABLE, false"
    })
    void damageThatMayHideALossCountsAsOne(Stop stop, Damage damage, boolean summarized) throws IOException {
        restartWithDamage(stop, damage, summarized, 15);

        assertThat(doubted()).isTrue();
        BatchCheck check = log().damage().check(15);
        check.run();
        log().damage().completed(check);
        for (long offset = 10; offset < 20; offset++) {
            assertThat(log().read(offset, 29, 100, true)).isInstanceOf(ReadResult.Damaged.class);
        }
    }

    @Test
    void hiddenLossIsJudgedOnce() throws IOException {
        restartWithDamage(Stop.ORDERLY, Damage.LAST_BATCH, false, 15);
        rig.directory.judged(6, false);

        restartWithout(Stop.ORDERLY);

        assertThat(doubted()).isFalse();
    }

    @Test
    void recordsOfAHiddenLossDoNotExpireWithTheSegmentBeforeThem() throws IOException {
        restartWithDamage(Stop.ORDERLY, Damage.LAST_BATCH, false, 15);
        long lostMs = BatchHeader.read(rig.log().written(17), 0).maxTimestamp();
        log().settings(log().settings().withRetention(1_000, -1));

        LogRig.deleteOldSegments(log(), lostMs + 1_000, 26, Runnable::run);

        assertThat(log().logStartOffset()).isEqualTo(8);
    }

    @Test
    void neighboursStayApartIfTheIndexKnowsThem() throws IOException {
        create(Stop.ORDERLY);
        restartWithout(Stop.ORDERLY, 0, 8);
        assertThat(log().damage().offsets()).containsExactly(new OffsetRange(0, 8), new OffsetRange(8, 15));
    }

    @Test
    void lossIsNoticedWithoutTheIndex() throws IOException {
        create(Stop.KILLED);
        rig.index.deleteLog(CrashRig.ID);
        restartWithout(Stop.KILLED, 0, 15);
        assertThat(log().damage().offsets()).containsExactly(new OffsetRange(0, 8), new OffsetRange(15, 20));
        assertThat(doubted()).isTrue();
    }

    /** No checkpoint has the log start offset that retention has raised. */
    @ParameterizedTest
    @EnumSource
    void firstSegmentAfterRetentionIsMissed(Stop stop) throws IOException {
        create(stop);
        deleteBelow(rig, 8);
        restartWithout(stop, 8);
        assertThat(log().logStartOffset()).isEqualTo(8);
        assertThat(log().damage().offsets()).containsExactly(new OffsetRange(8, 15));
    }

    @Test
    void segmentOfDeletedRecordsIsNoLoss() throws IOException {
        create(Stop.ORDERLY);
        log().raiseLogStart(9);
        restartWithout(Stop.ORDERLY, 0);
        assertThat(log().logStartOffset()).isEqualTo(9);
        assertThat(log().damage().offsets()).isEmpty();
        assertThat(doubted()).isFalse();
    }

    /** The remedy if no replica has the records. */
    @Test
    void deletingTheRecordsEndsTheDamage() throws IOException {
        create(Stop.ORDERLY);
        restartWithout(Stop.ORDERLY, 0, 8);
        deleteBelow(rig, 15);
        restartWithout(Stop.KILLED);
        assertThat(log().logStartOffset()).isEqualTo(15);
        rig.log().holds();
    }

    @Test
    void lostRecordsDoNotExpireWithTheSegmentBeforeThem() throws IOException {
        create(Stop.KILLED);
        rig.index.deleteLog(CrashRig.ID);
        restartWithout(Stop.KILLED, 8);
        log().settings(log().settings().withRetention(1_000, -1));

        LogRig.deleteOldSegments(log(), Long.MAX_VALUE / 2, 26, Runnable::run);

        assertThat(log().logStartOffset()).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({"KILLED, 33", "KILLED, 31", "POWER_LOST, 33", "POWER_LOST, 31"})
    void lastSegmentsAboveAllCheckpointsAreMissed(Stop stop, long from) throws IOException {
        create(stop);
        rollThreeTimes();
        rig.index.flush();

        restartWithout(stop, from, 33);

        assertThat(doubted()).isTrue();
        assertThat(log().logEndOffset()).isEqualTo(from);
        assertThat(rig.index
                        .newestSnapshot(CrashRig.ID, Long.MAX_VALUE)
                        .orElseThrow()
                        .offset())
                .isLessThanOrEqualTo(from);
        assertThat(rig.index.summary(CrashRig.ID, from)).isEmpty();
        rig.log().holds();
    }

    @ParameterizedTest
    @EnumSource
    void onlySegmentIsMissed(Stop stop) throws IOException {
        create(stop);
        log().truncation().fullyAndStartAt(0);
        rig.log().append(3, 2);
        restartWithout(stop, 0);
        assertThat(doubted()).isTrue();
    }

    /** The unsynced segment behind it makes the hole look like the work of the power loss. */
    @Test
    void lastSyncedSegmentIsMissed() throws IOException {
        create(Stop.POWER_LOST);
        rollThreeTimes();
        rig.log().flush();
        log().roll();
        rig.disk.syncDirectory(FOLDER);
        rig.crash(Crash.POWER);
        rig.disk.lose(FOLDER.resolve(Segment.fileName(33)));

        rig.start();

        assertThat(doubted()).isTrue();
        assertThat(log().logEndOffset()).isEqualTo(33);
    }

    /** No other replica may have these records, and then no follower of this one would get past them. */
    @ParameterizedTest
    @EnumSource
    void logIsCutAtALostSegmentThatMayBeUncommitted(Stop stop) throws IOException {
        create(stop);
        rollThreeTimes();

        restartWithout(stop, 29);

        assertThat(doubted()).isTrue();
        assertThat(log().logEndOffset()).isEqualTo(29);
        rig.log().holds();
        assertThat(new SetAsideRecords(rig.disk, CrashRig.ROOT).list())
                .extracting(SetAsideRecords.Range::offsets)
                .containsExactly(new OffsetRange(29, 35));
    }

    @Test
    void recentHighWatermarkSparesTheCut() throws IOException {
        create(Stop.KILLED);
        rollThreeTimes();
        rig.directory.recentHighWatermarks().of(CrashRig.ID).moved(31);
        rig.directory.recentHighWatermarks().store();

        restartWithout(Stop.KILLED, 29);

        assertThat(log().logEndOffset()).isEqualTo(35);
        assertThat(log().damage().offsets()).containsExactly(new OffsetRange(29, 31));
    }

    @Test
    void searchByTimeDoesNotPassLostRecords() throws IOException {
        create(Stop.ORDERLY);
        long newest = log().times().maxTimestampOf(log().segments().holding(8));
        restartWithout(Stop.ORDERLY, 8);

        assertThat(log().times().mayHaveLost(newest, 15)).isTrue();
        assertThat(log().times().mayHaveLost(newest, 8)).isFalse();
        assertThat(log().times().mayHaveLost(newest + 1, 15)).isFalse();
    }

    /** Release 0.4 deletes all files that end in ".cleaned" when it opens a log, and stores no offset for retention. */
    @ParameterizedTest
    @EnumSource
    void retentionOfAnEarlierReleaseIsNoLoss(Stop stop) throws IOException {
        create(stop);
        stop(stop);
        for (String name : rig.disk.list(FOLDER)) {
            if (name.endsWith(".cleaned") || name.equals(Segment.fileName(0))) {
                rig.disk.lose(FOLDER.resolve(name));
            }
        }

        rig.start();
        assertThat(doubted()).isFalse();
        assertThat(log().logStartOffset()).isEqualTo(8);

        restartWithout(stop, 8);
        assertThat(log().damage().offsets()).containsExactly(new OffsetRange(8, 15));
    }

    // ---- crashes ----

    private static void deleteBelow(CrashRig rig, long offset) throws IOException {
        rig.log().log.raiseLogStart(offset);
        LogRig.deleteOldSegments(rig.log().log, SegmentLog.NO_CLOCK, 0, Runnable::run);
    }

    /** Changes the first and the last segment in every way. */
    private static void changeSegments(CrashRig rig) throws IOException {
        rig.log().goOn();
        deleteBelow(rig, 8);
        rig.log().log.truncation().to(16);
        rig.log().goOn();
        rig.log().log.truncation().fullyAndStartAt(40);
        rig.log().goOn();
        deleteBelow(rig, rig.log().log.logEndOffset());
        rig.log().log.truncation().fullyAndStartAt(3);
        rig.log().goOn();
    }

    @ParameterizedTest
    @EnumSource
    void noCrashLooksLikeALostSegment(Crash kind) throws IOException {
        int operations = new CrashRig(0, true).operationsOf(LostSegmentsTest::changeSegments);
        for (int run = 0; run < (kind == Crash.POWER ? 4 : 1) * operations; run++) {
            rig = new CrashRig(run, true);
            rig.cutShort(LostSegmentsTest::changeSegments, run % operations, kind);
            try (LogLines lines = new LogLines()) {
                rig.cutShort(CrashRig::start, run % 11, kind);
                rig.start();
                assertThat(lines.all()).as("run %d", run).noneMatch(line -> line.contains("has lost"));
            }
            // A log that was emptied may end below its stored high watermark.
            assertThat(doubted() && log().sizeInBytes() > 0).as("run %d", run).isFalse();
            assertThat(log().damage().offsets()).as("run %d", run).isEmpty();
            assertThat(log().logStartOffset()).as("run %d", run).isIn(0L, 3L, 8L, 40L, 42L, 46L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void noCrashOfTheStartHidesALoss(Crash kind) throws IOException {
        for (int operation = 0; operation < 30; operation++) {
            rig = new CrashRig(operation, true);
            rollThreeTimes();
            rig.log().flush();
            rig.directory.checkpointHighWatermarks(Map.of(CrashRig.ID, 29L));
            rig.crash(kind);
            boolean first = operation % 2 == 0;
            rig.disk.lose(FOLDER.resolve(Segment.fileName(first ? 0 : 33)));

            rig.cutShort(CrashRig::start, operation / 2, kind);
            rig.start();

            assertThat(doubted()).as("operation %d", operation).isTrue();
            assertThat(log().logStartOffset()).isZero();
            assertThat(log().damage().offsets()).hasSize(first ? 1 : 0);
        }
    }
}
