package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A compacted log knows what it may lack, whichever of its small files is lost (G1.38). */
@Tag("core")
class NotedCheckpointTest {
    private static final Path DIRECTORY = TransactionalLog.DIRECTORY;
    private static final long DAY_MS = 86_400_000;
    private static final long ALL = Long.MAX_VALUE;

    /** One file goes before each start, so each start must also write again what the last one has missed. */
    @ParameterizedTest
    @EnumSource(Stop.class)
    void purgedLogOutlastsTheLossOfEachFile(Stop stop) throws IOException {
        TransactionalLog rig = purged();
        for (int round = 0; round < 2; round++) {
            for (String name : smallFiles(rig)) {
                rig.disk.lose(DIRECTORY.resolve(name));
                rig.restart(stop, 3);

                assertThat(rig.log.cleaned().settlement()).as(name).isEqualTo(new Settlement(3, 2));
                assertThat(rig.log.cleaned().completeFrom()).as(name).isEqualTo(3);
            }
        }
    }

    @Test
    void followerWithTheValueOfALostTombstoneStartsOver() throws IOException {
        TransactionalLog leader = purged();
        TransactionalLog away = new TransactionalLog(2).write("a=1; seal");
        leader.disk.lose(DIRECTORY.resolve(SettlementFile.FILE));
        leader.restart(Stop.KILLED, 3);

        while (away.log.logEndOffset() < 3) {
            away.copyBatchFrom(leader);
        }

        assertThat(away.committed()).containsExactly("2:b=1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unfinishedCopyStaysIncomplete(boolean damaged) throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1");
        rig.log.cleaned().completeFrom(1, 9);
        rig.write("b=1; seal").disk.lose(DIRECTORY.resolve(Completeness.FILE));
        if (damaged) {
            rig.disk.replace(DIRECTORY.resolve(Completeness.FILE), new byte[] {'x'});
        }

        try (LogLines lines = new LogLines()) {
            rig.restart(Stop.KILLED, 2);
            rig.restart(Stop.KILLED, 2);
            assertThat(lines.all()).singleElement().asString().contains(Completeness.FILE + " is missing or damaged");
        }
        assertThat(rig.log.cleaned().completeFrom()).isEqualTo(9);
        assertThat(rig.log.cleaned().completeEnd(2)).isEqualTo(1);
    }

    /** Compaction can have replaced any segment just before the process ended, not only the newest. */
    @Test
    void logWithoutItsCheckpointRebuildsTheSummariesOfAllSegments() throws IOException {
        TransactionalLog rig = purged().write("c=1; seal");
        rig.index.deleteSegment(LogRig.ID, 0);
        rig.index.flush();
        rig.disk.lose(DIRECTORY.resolve(Completeness.FILE));

        rig.restart(Stop.KILLED, 4);

        assertThat(rig.index.summary(LogRig.ID, 0)).isPresent();
    }

    /** Below metadata level 4 a log is compacted, but not settled. */
    @Test
    void logThatNeverHadAFileGetsNone() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; a; seal");
        rig.restart(Stop.KILLED, 2);
        assertThat(smallFiles(rig)).noneMatch(name -> name.contains(Completeness.FILE));

        rig.keyed().compact();
        openAsRelease(rig);
        rig.restart(Stop.KILLED, 2);
        rig.disk.lose(DIRECTORY.resolve(Completeness.FILE));
        rig.restart(Stop.POWER_LOST, 2);

        assertThat(rig.log.cleaned().completeFrom()).isEqualTo(2);
        assertThat(rig.log.cleaned().settlement()).isEqualTo(Settlement.NONE);
        assertThat(smallFiles(rig)).noneMatch(name -> name.contains(SettlementFile.FILE));
    }

    /** A release may change the checkpoints, so it must leave no note of them behind. */
    @Test
    void releaseDeletesTheNotes() throws IOException {
        TransactionalLog rig = purged();

        openAsRelease(rig);

        assertThat(smallFiles(rig))
                .containsExactlyInAnyOrder(EpochCheckpoint.NAME, Completeness.FILE, SettlementFile.FILE);
    }

    @Test
    void fileCorrectsItsNotes() throws IOException {
        TransactionalLog rig = purged();
        List<String> before = smallFiles(rig);
        rig.disk.put(DIRECTORY.resolve("1.0.settled-checkpoint.cleaned"), new byte[0]);

        rig.restart(Stop.KILLED, 3);

        assertThat(smallFiles(rig)).isEqualTo(before);
    }

    @Test
    void severalNotesWithoutTheirFileCountAsTheWorstCase() throws IOException {
        TransactionalLog rig = purged();
        rig.disk.put(DIRECTORY.resolve("1.0.settled-checkpoint.cleaned"), new byte[0]);
        rig.disk.lose(DIRECTORY.resolve(SettlementFile.FILE));

        rig.restart(Stop.KILLED, 3);

        assertThat(rig.log.cleaned().settlement()).isEqualTo(new Settlement(0, 3));
    }

    @Test
    void toolsReadTheNotesOfLostFiles() throws IOException {
        TransactionalLog rig = purged();
        rig.disk.lose(DIRECTORY.resolve(SettlementFile.FILE));
        rig.disk.lose(DIRECTORY.resolve(Completeness.FILE));

        try (PartitionFiles files = PartitionFiles.open(rig.disk, DIRECTORY)) {
            assertThat(List.of(files.compactedTo(), files.settledTo(), files.purgedTo()))
                    .containsExactly(3L, 3L, 2L);
        }
    }

    @Test
    void copyOnAnotherDiskHasTheNotes() throws IOException {
        TransactionalLog rig = purged();
        SimDisk other = new SimDisk(new Random(2));
        other.createDirectory(DIRECTORY);

        rig.log.copyTo(other, DIRECTORY, new MemoryOffsetIndex()).rest().run();

        assertThat(other.list(DIRECTORY))
                .contains("3.0.0.compaction-checkpoint.cleaned", "3.2.settled-checkpoint.cleaned");
    }

    /** Returns a log that has removed the tombstone at offset 1. */
    private static TransactionalLog purged() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; a; b=1; seal");
        assertThat(rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS).records()).containsExactly("2:b=1");
        return rig;
    }

    /** Release 0.4 deletes all files that end in ".cleaned" when it opens a log. */
    private static void openAsRelease(TransactionalLog rig) throws IOException {
        for (String name : smallFiles(rig)) {
            if (name.endsWith(".cleaned")) {
                rig.disk.lose(DIRECTORY.resolve(name));
            }
        }
    }

    private static List<String> smallFiles(TransactionalLog rig) throws IOException {
        return rig.disk.list(DIRECTORY).stream()
                .filter(name -> Segment.baseOf(name) < 0)
                .sorted()
                .toList();
    }
}
