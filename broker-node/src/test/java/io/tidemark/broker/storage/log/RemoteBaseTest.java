package io.tidemark.broker.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.CrashRig.Crash;
import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.ReplicaReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks logs whose older records are only in the cold tier: their start, producers and epochs, also after crashes. */
@Tag("long")
class RemoteBaseTest {
    /** Producer 7 writes only below offset 4, and the transaction of producer 8 spans that offset. */
    private static final String STEPS = "7:a=1; 7:abort; seal; 8:b=1; c=1; seal; 8:b=2; 8:abort; seal; d=1";

    private static final Path FILE = TransactionalLog.DIRECTORY.resolve(RemoteBase.FILE);

    private static void release(SegmentLog log, long offset) throws IOException {
        log.retention().release(offset);
        log.retention().dropDeleted(Runnable::run);
    }

    private static TransactionalLog tiered() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write(STEPS);
        rig.log.flushNow();
        release(rig.log, 5);
        return rig;
    }

    private static void assertLikeTheWholeLog(TransactionalLog rig) throws IOException {
        SegmentLog whole = new TransactionalLog(1).write(STEPS).log;
        assertThat(rig.log.logStartOffset()).isZero();
        assertThat(rig.log.localStartOffset()).isEqualTo(4);
        assertThat(rig.log.producers()).isEqualTo(whole.producers());
        assertThat(rig.log.epochs()).isEqualTo(whole.epochs());
        assertThat(rig.aborted(4, 7)).containsExactly("8@2");
    }

    @ParameterizedTest
    @EnumSource
    void restartKeepsLogStartProducersAndEpochs(Stop stop) throws IOException {
        TransactionalLog rig = tiered();

        rig.restart(stop, 0);

        assertLikeTheWholeLog(rig);
    }

    @ParameterizedTest
    @EnumSource
    void replicaThatStartedOverEqualsOneThatCopiedEverything(Stop stop) throws IOException {
        TransactionalLog leader = tiered();
        TransactionalLog follower = new TransactionalLog(2).write("9:x=1; seal; y=1");

        follower.log.truncation().startOver(leader.log.base().orElseThrow(), 0);
        follower.restart(stop, 0);
        assertThat(follower.stableOffset(4)).isEqualTo(2);
        while (follower.log.logEndOffset() < 7) {
            follower.copyBatchFrom(leader);
        }

        assertLikeTheWholeLog(follower);
    }

    /** A report that began at the first segment would pass for any floor below it (B1). */
    @Test
    void reportOfALogWithoutLocalRecordsHasItsStartAndAllEpochs() throws IOException {
        EpochHistory epochs = EpochHistory.of(3, 10, 5, 30);
        TransactionalLog rig = new TransactionalLog(1);
        rig.log.truncation().startOver(new LogBase(50, epochs, rig.log.producers()), 10);
        rig.restart(Stop.POWER_LOST, 0);

        ReplicaReport report = new OpenedLog(rig.log, 50, false).report(1, LogRig.ID);

        assertThat(report).isEqualTo(new ReplicaReport(1, LogRig.ID, 10, 50, epochs));
        assertThat(report.holds(Floor.known(50, 5, true))).isTrue();
        assertThat(report.lacks(Floor.known(40, 4, true))).isTrue();
    }

    @Test
    void baseIsTheSameWithoutTheIndex() throws IOException {
        LogBase expected = new TransactionalLog(1).write(STEPS).log.sealed(7).baseAt(6);
        TransactionalLog rig = tiered();

        rig.loseIndex();

        assertThat(rig.log.sealed(7).baseAt(6)).isEqualTo(expected);
        release(rig.log, 6);
        assertThat(rig.log.base()).contains(expected);
    }

    @Test
    void damagedFileIsRebuilt() throws IOException {
        TransactionalLog rig = tiered();
        LogBase before = rig.log.base().orElseThrow();
        rig.disk.flip(FILE, 5);

        rig.restart(Stop.ORDERLY, 7);

        assertLikeTheWholeLog(rig);
        assertThat(LogBase.fromBytes(rig.disk.read(FILE))).contains(before);
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "KILLED", "POWER_LOST"})
    void missingFileIsRebuilt(Stop stop) throws IOException {
        TransactionalLog rig = tiered();

        restartWithoutTheFile(rig, stop);

        assertLikeTheWholeLog(rig);
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "KILLED", "POWER_LOST"})
    void missingFileOfAReplicaThatStartedOverIsRebuilt(Stop stop) throws IOException {
        LogBase base = tiered().log.base().orElseThrow();
        TransactionalLog follower = new TransactionalLog(2);
        follower.log.truncation().startOver(base, 0);

        restartWithoutTheFile(follower, stop);

        assertThat(follower.log.base()).contains(base);
    }

    @Test
    void indexAndFileMayBeLostOneAfterTheOther() throws IOException {
        TransactionalLog rig = tiered();
        rig.loseIndex();
        rig.restart(Stop.ORDERLY, 7);

        restartWithoutTheFile(rig, Stop.ORDERLY);

        assertLikeTheWholeLog(rig);
    }

    private static void restartWithoutTheFile(TransactionalLog rig, Stop stop) throws IOException {
        rig.disk.lose(FILE);
        rig.restart(stop, rig.log.logEndOffset());
    }

    @Test
    void lostEpochCheckpointIsRebuiltFromTheBase() throws IOException {
        TransactionalLog rig = tiered();
        rig.disk.delete(TransactionalLog.DIRECTORY.resolve(EpochCheckpoint.NAME));

        rig.restart(Stop.KILLED, 7);

        assertLikeTheWholeLog(rig);
    }

    @Test
    void segmentDeletedByHandDoesNotRaiseTheLogStart() throws IOException {
        TransactionalLog rig = tiered();
        rig.disk.delete(TransactionalLog.DIRECTORY.resolve(Segment.fileName(4)));

        rig.restart(Stop.KILLED, 7);

        assertThat(rig.log.logStartOffset()).isZero();
        assertThat(rig.log.localStartOffset())
                .as("the store may lack its records")
                .isEqualTo(4);
        assertThat(rig.log.damage().offsets()).containsExactly(new OffsetRange(4, 6));
    }

    @Test
    void damageLeavesWithItsSegment() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write(STEPS);
        rig.damage(3);
        rig.restart(Stop.INDEX_DELETED, 7);
        assertThat(rig.log.sealed(7).limit()).isEqualTo(SealedLog.Limit.OPEN_TRANSACTION);

        release(rig.log, 4);

        assertThat(rig.log.damage().offsets()).isEmpty();
        assertThat(rig.log.sealed(7).limit()).isEqualTo(SealedLog.Limit.ACTIVE_SEGMENT);
        assertLikeTheWholeLog(rig);
    }

    @Test
    void cutBelowTheFirstSegmentEmptiesTheLogAtItsStart() throws IOException {
        SegmentLog log = tiered().log;
        log.raiseLogStart(1);

        assertThat(log.truncation().to(4)).isEqualTo(4);
        assertThat(log.producers().oldestOpenTransaction()).hasValue(2);
        assertThat(log.truncation().to(3)).isEqualTo(1);
        assertThat(log.logStartOffset()).isEqualTo(1);
        assertThat(log.producers().size()).isZero();
    }

    @Test
    void oldSegmentExpiresOnlyAfterTheRemoteRecords() throws IOException {
        SegmentLog log = tiered().log;
        log.settings(log.settings().withRetention(1, -1));
        long late = Long.MAX_VALUE / 2;

        assertThat(LogRig.deleteOldSegments(log, late, 7, Runnable::run).segments())
                .isZero();
        log.raiseLogStart(4);
        assertThat(LogRig.deleteOldSegments(log, late, 7, Runnable::run).to()).isEqualTo(7);
    }

    @Test
    void everyFlippedBitAndEveryShorterFileIsRefused() throws IOException {
        byte[] bytes = tiered().disk.read(FILE);
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            byte[] damaged = bytes.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(LogBase.fromBytes(damaged)).isEmpty();
            assertThat(LogBase.fromBytes(Arrays.copyOf(bytes, bit / 8))).isEmpty();
        }
    }

    // ---- crashes; the log has the offsets 0 to 28 in four segments, and those below 26 are synced ----

    @ParameterizedTest
    @EnumSource
    void crashDuringADeletionKeepsTheLogStart(Crash kind) throws IOException {
        EpochHistory epochs = new CrashRig(0).log().log.epochs();
        CrashRig.Work twice = rig -> {
            release(rig.log().log, 16);
            release(rig.log().log, 29);
        };
        afterEachCrash(kind, twice, log -> {
            assertThat(log.logEndOffset()).isBetween(26L, 29L);
            assertThat(log.epochs()).isEqualTo(epochs.truncateFromEnd(log.logEndOffset()));
        });
    }

    @ParameterizedTest
    @EnumSource
    void crashDuringANewStartLeavesTheOldLogOrTheNewOne(Crash kind) throws IOException {
        EpochHistory old = new CrashRig(0).log().log.epochs();
        LogBase base = new LogBase(40, EpochHistory.of(0, 0, 7, 5), tiered().log.producers());
        CrashRig.Work thereAndBack = rig -> {
            rig.log().log.truncation().startOver(base, 0);
            rig.log().log.truncation().to(30);
        };
        afterEachCrash(kind, thereAndBack, log -> {
            long end = log.logEndOffset();
            assertThat(log.epochs()).isEqualTo(end == 40 ? base.epochs() : old.truncateFromEnd(end));
            assertThat(log.producers().equals(base.producers())).isEqualTo(end == 40);
        });
    }

    /** Ends the work before each of its disk operations, and cuts the power after the start that follows. */
    private static void afterEachCrash(Crash kind, CrashRig.Work work, Consumer<SegmentLog> check) throws IOException {
        Path identity = CrashRig.ROOT.resolve("meta.properties");
        int operations = new CrashRig(0).operationsOf(work) + 5;
        for (int run = 0; run < 8 * operations; run++) {
            CrashRig rig = new CrashRig(run);
            rig.disk.replace(identity, "tidemark.format.version=1\n".getBytes(UTF_8));
            rig.cutShort(work, run % operations, kind);
            if (rig.disk.exists(rig.found().directory().resolve(RemoteBase.FILE))) {
                assertThat(rig.disk.read(identity)).asString(UTF_8).isEqualTo("tidemark.format.version=3\n");
            }
            for (int start = 0; start < 2; start++) {
                rig.start();
                assertThat(rig.log().log.logStartOffset()).as("run %d", run).isZero();
                check.accept(rig.log().log);
                rig.crash(Crash.POWER);
            }
        }
    }
}
