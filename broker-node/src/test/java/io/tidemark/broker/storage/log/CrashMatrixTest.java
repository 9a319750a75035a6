package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.CrashRig.Crash;
import io.tidemark.broker.storage.log.LogCourse.Bounds;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Ends the process before each disk operation of everything that a broker does to a log (G6). After every such crash,
 * of the process alone or of the machine, the next start must find one of the states that the row allows, the start
 * itself may be cut short, and the log must work on as if nothing had happened.
 */
@Tag("cluster")
class CrashMatrixTest {
    /** What survives a power loss differs from seed to seed. */
    private static final int SEEDS = 20;

    private static final LogName NEW_NAME = new LogName("new", 1);
    private static final PartitionId NEW_ID = new PartitionId(new TopicId(5, 5), 1);
    /** A later topic with the name of the log under test. */
    private static final PartitionId SUCCESSOR = new PartitionId(new TopicId(6, 6), 3);

    /** The states that are allowed after a crash. */
    private interface Allowed {
        /** @param before the bounds of the log before the operation */
        void check(CrashRig rig, Bounds before, Crash kind) throws IOException;
    }

    /**
     * One operation.
     *
     * @param prepare runs before it, without a crash
     */
    private record Row(String name, CrashRig.Work prepare, CrashRig.Work operation, Allowed allowed) {
        Row(String name, CrashRig.Work operation, Allowed allowed) {
            this(name, rig -> {}, operation, allowed);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static List<Row> rows() {
        return List.of(
                new Row("append", CrashMatrixTest::append, CrashMatrixTest::nothingLost),
                new Row("first batch of an epoch", rig -> rig.log().append(3, 2), CrashMatrixTest::nothingLost),
                new Row("flush and checkpoints", CrashMatrixTest::flush, CrashMatrixTest::nothingLost),
                new Row("roll", CrashMatrixTest::roll, CrashMatrixTest::nothingLost),
                new Row("truncation of the active segment", rig -> truncate(rig, 24), endsAtOrAbove(24)),
                new Row("truncation into an older segment", rig -> truncate(rig, 10), endsAtOrAbove(10)),
                new Row("truncation of everything", CrashMatrixTest::truncateFully, CrashMatrixTest::onePiece),
                new Row("retention", rig -> deleteBelow(rig, 16), startsAtMostAt(16)),
                new Row("retention of everything", rig -> deleteBelow(rig, 29), startsAtMostAt(29)),
                new Row("DeleteRecords", rig -> deleteRecords(rig, 22), startsAtOnceAnswered(22)),
                new Row("DeleteRecords of unsynced records", rig -> deleteRecords(rig, 28), startsAtOnceAnswered(28)),
                new Row("creation of a partition", CrashMatrixTest::create, CrashMatrixTest::otherLogsUntouched),
                new Row("removal, and a new topic of that name", CrashMatrixTest::replace, CrashMatrixTest::oldOrNew),
                new Row("damaged log set aside", CrashMatrixTest::beginAnew, CrashMatrixTest::wholeOrEmpty),
                new Row("orderly stop", CrashMatrixTest::stop, CrashMatrixTest::nothingLost),
                new Row(
                        "start after a power loss",
                        rig -> rig.crash(Crash.POWER),
                        CrashRig::start,
                        (rig, before, kind) -> nothingLost(rig, before, Crash.POWER)));
    }

    // ---- operations; the log has the offsets 0 to 28 in four segments, and those below 26 are synced ----

    private static void append(CrashRig rig) throws IOException {
        rig.log().stage(2, 2);
        rig.log().stage(2, 3);
        rig.log().stage(2, 1);
        rig.log().log.write();
    }

    private static void flush(CrashRig rig) throws IOException {
        rig.log().flush();
        rig.directory.checkpointRecoveryPoints();
        rig.directory.checkpointHighWatermarks(Map.of(CrashRig.ID, 29L));
    }

    private static void roll(CrashRig rig) throws IOException {
        rig.log().log.roll();
        rig.log().append(2, 2);
    }

    private static void truncate(CrashRig rig, long offset) throws IOException {
        rig.log().log.truncation().to(offset);
        rig.log().append(3, 1);
    }

    private static void truncateFully(CrashRig rig) throws IOException {
        rig.log().log.truncation().fullyAndStartAt(40);
        rig.log().append(3, 1);
    }

    private static void deleteBelow(CrashRig rig, long offset) throws IOException {
        rig.log().log.raiseLogStart(offset);
        LogRig.deleteOldSegments(rig.log().log, SegmentLog.NO_CLOCK, 0, Runnable::run);
    }

    private static void deleteRecords(CrashRig rig, long offset) throws IOException {
        rig.log().log.raiseLogStart(offset);
        rig.directory.checkpointLogStarts(() -> rig.answered = true);
    }

    private static void create(CrashRig rig) throws IOException {
        LogCourse created = rig.create(NEW_NAME, NEW_ID);
        created.append(0, 2);
        created.flush();
    }

    private static void replace(CrashRig rig) throws IOException {
        rig.log().log.abandon();
        Path removed = rig.directory.removeLog(rig.found());
        rig.create(CrashRig.NAME, SUCCESSOR).append(0, 4);
        rig.directory.deleteRemoved(removed);
    }

    private static void beginAnew(CrashRig rig) throws IOException {
        rig.log().log.abandon();
        rig.directory.removeLogs(Map.of(rig.found(), Removal.DAMAGED), old -> {});
        rig.create(CrashRig.NAME, CrashRig.ID);
    }

    private static void stop(CrashRig rig) throws IOException {
        for (LogCourse log : rig.logs.values()) {
            log.log.close();
        }
        rig.directory.checkpointHighWatermarks(Map.of(CrashRig.ID, 29L));
        rig.directory.closeCleanly(5);
    }

    // ---- allowed states; every log is one piece of what was written in all of them ----

    private static void nothingLost(CrashRig rig, Bounds before, Crash kind) {
        assertThat(rig.log().log.logStartOffset()).isEqualTo(before.start());
        endHolds(rig, before, kind);
    }

    private static void endHolds(CrashRig rig, Bounds before, Crash kind) {
        assertThat(rig.log().log.logEndOffset())
                .isGreaterThanOrEqualTo(kind == Crash.POWER ? before.synced() : before.end());
    }

    private static Allowed endsAtOrAbove(long cut) {
        return (rig, before, kind) -> {
            assertThat(rig.log().log.logStartOffset()).isEqualTo(before.start());
            assertThat(rig.log().log.logEndOffset()).isGreaterThanOrEqualTo(cut);
        };
    }

    /** A follower whose log is cut in the middle of this gets the same order from the leader again (R6.35). */
    private static void onePiece(CrashRig rig, Bounds before, Crash kind) {
        SegmentLog log = rig.log().log;
        assertThat(log.logStartOffset() == 40 || log.logEndOffset() <= before.end())
                .isTrue();
    }

    private static Allowed startsAtMostAt(long offset) {
        return (rig, before, kind) -> {
            assertThat(rig.log().log.logStartOffset()).isLessThanOrEqualTo(offset);
            endHolds(rig, before, kind);
        };
    }

    private static Allowed startsAtOnceAnswered(long offset) {
        return (rig, before, kind) -> {
            assertThat(rig.log().log.logStartOffset())
                    .isGreaterThanOrEqualTo(rig.answered ? offset : 0)
                    .isLessThanOrEqualTo(offset);
            endHolds(rig, before, kind);
        };
    }

    /** The new partition is there or not, and can be created again. */
    private static void otherLogsUntouched(CrashRig rig, Bounds before, Crash kind) throws IOException {
        nothingLost(rig, before, kind);
        if (!rig.logs.containsKey(NEW_NAME)) {
            create(rig);
        }
    }

    private static void oldOrNew(CrashRig rig, Bounds before, Crash kind) {
        LogCourse found = rig.log();
        if (found != null && found.id.equals(CrashRig.ID)) {
            nothingLost(rig, before, kind);
        } else if (found != null) {
            assertThat(found.log.logEndOffset()).isLessThanOrEqualTo(4);
        }
    }

    private static void wholeOrEmpty(CrashRig rig, Bounds before, Crash kind) {
        if (rig.log() != null && rig.log().log.logEndOffset() > 0) {
            nothingLost(rig, before, kind);
        }
    }

    // ---- the matrix ----

    @ParameterizedTest
    @MethodSource("rows")
    void everyCrashLeavesAnAllowedState(Row row) throws IOException {
        CrashRig counted = new CrashRig(0);
        row.prepare().run(counted);
        int operations = counted.operationsOf(row.operation());
        assertThat(operations).isPositive();
        for (int operation = 0; operation <= operations; operation++) {
            for (Crash kind : Crash.values()) {
                for (int seed = 0; seed < SEEDS; seed++) {
                    try {
                        crash(row, operation, kind, seed);
                    } catch (IOException | RuntimeException | AssertionError e) {
                        throw new AssertionError(
                                String.format(
                                        "%s: crash of the %s before operation %d of %d, seed %d: %s",
                                        row, kind, operation, operations, seed, e.getMessage()),
                                e);
                    }
                }
            }
        }
    }

    private static void crash(Row row, int operation, Crash kind, int seed) throws IOException {
        CrashRig rig = new CrashRig(seed);
        Bounds before = rig.log().bounds();
        Bounds other = rig.logs.get(CrashRig.OTHER_NAME).bounds();
        row.prepare().run(rig);
        rig.cutShort(row.operation(), operation, kind);
        // The seeds also count the operations of the start that is cut short.
        rig.cutShort(CrashRig::start, seed, kind);
        rig.start();
        row.allowed().check(rig, before, kind);
        holds(rig);
        assertThat(rig.logs.get(CrashRig.OTHER_NAME).log.logEndOffset()).isBetween(other.synced(), other.end());

        for (LogCourse log : rig.logs.values()) {
            log.goOn();
        }
        rig.directory.checkpointRecoveryPoints();
        Map<PartitionId, Bounds> later =
                rig.logs.values().stream().collect(Collectors.toMap(log -> log.id, LogCourse::bounds));
        Crash second = kind == Crash.POWER ? Crash.PROCESS : Crash.POWER;
        rig.crash(second);
        rig.start();
        holds(rig);
        Set<PartitionId> found = new HashSet<>();
        for (LogCourse log : rig.logs.values()) {
            found.add(log.id);
            assertThat(log.log.logEndOffset())
                    .isGreaterThanOrEqualTo(
                            second == Crash.POWER
                                    ? later.get(log.id).synced()
                                    : later.get(log.id).end());
        }
        assertThat(found).isEqualTo(later.keySet());
    }

    private static void holds(CrashRig rig) throws IOException {
        for (LogCourse log : rig.logs.values()) {
            log.holds();
        }
    }
}
