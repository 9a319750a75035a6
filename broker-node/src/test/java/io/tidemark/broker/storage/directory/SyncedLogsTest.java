package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.FlushTask;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a broker knows of its logs when it starts again, if it acknowledges only synced records of some topics:
 * {@code flush.messages=1} without {@code log.durability=fsync} (B16).
 */
@Tag("core")
class SyncedLogsTest {
    private static final Path ROOT = Path.of("/data");
    private static final LogName SYNCED = new LogName("synced", 0);
    private static final LogName OTHER = new LogName("other", 0);

    private SimDisk disk = emptyDisk(1);
    private DataDirectory directory;
    private int run;

    private static SimDisk emptyDisk(long seed) {
        SimDisk disk = new SimDisk(new Random(seed));
        disk.createDirectory(ROOT);
        return disk;
    }

    /** @param fsync true for a run with {@code log.durability=fsync} */
    private void start(String boot, boolean fsync) throws IOException {
        run++;
        directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), boot, "run " + run);
        directory.startLoading();
        for (DataDirectory.FoundLog found : directory.logs()) {
            directory.openLog(found, LogSettings.DEFAULTS.withSynced(fsync));
        }
        directory.allLogsOpened(fsync);
    }

    /** Creates both logs, with one synced batch and one that is only written. */
    private void createLogs() throws IOException {
        for (LogName name : List.of(SYNCED, OTHER)) {
            PartitionId id = new PartitionId(new TopicId(1, name.topic().length()), name.partition());
            SegmentLog log = new NewLog(directory, name, id, LogSettings.DEFAULTS)
                    .create()
                    .log();
            log.persistEpochs(log.epochs().assign(0, 0));
            log.stage(Batches.batch(0, 0, 10, 0), 0);
            log.write();
            FlushTask task = log.flushTask();
            task.run();
            log.completed(task);
            log.stage(Batches.batch(10, 0, 10, 0), 0);
            log.write();
        }
    }

    private List<String> doubted() {
        return directory.state().doubted().stream().map(LogRef::toString).toList();
    }

    /**
     * @param before log.durability of the last run, and {@code now} that of this one
     * @param named true if the last run acknowledged only synced records of one log
     * @param since the run since which every loss is known; the last run was run 1
     */
    @ParameterizedTest
    @CsvSource({
        "replicated, false, same,  replicated, 1,     ''",
        "replicated, false, other, replicated, 2,     ''",
        "replicated, false, same,  fsync,      2,     ''",
        "replicated, false, other, fsync,      2,     ''",
        "replicated, true,  same,  replicated, 1,     ''",
        "replicated, true,  other, replicated, 1,     other-0",
        "replicated, true,  same,  fsync,      1,     other-0",
        "replicated, true,  other, fsync,      1,     other-0",
        "fsync,      false, same,  replicated, 1,     ''",
        "fsync,      false, other, replicated, 1,     ''",
        "fsync,      false, same,  fsync,      1,     ''",
        "fsync,      false, other, fsync,      1,     ''"
    })
    void evidenceTable(String before, boolean named, String boot, String now, int since, String doubted)
            throws IOException {
        start("boot", before.equals("fsync"));
        createLogs();
        if (named) {
            directory.synced(SYNCED, true);
        }
        if (boot.equals("other")) {
            disk.losePower();
        }
        for (int attempt = 0; attempt < 2; attempt++) {
            start(boot.equals("other") ? "next boot" : "boot", now.equals("fsync"));
            assertThat(directory.evidence(now.equals("fsync"))).endsWith(" since run " + since);
            assertThat(directory.nothingLost(now.equals("fsync"))).isEqualTo(since == 1 || attempt == 1);
            if (since > 1) {
                // Nothing that a controller was told is relied on, so single logs do not matter.
                continue;
            }
            assertThat(String.join(" ", doubted()))
                    .as("start %d, before a controller has judged the logs", attempt)
                    .isEqualTo(doubted);
        }
        assertThat(directory.synced(SYNCED)).isEqualTo(named || now.equals("fsync"));
    }

    @Test
    void changesSurviveALossOfPowerOnReturn() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            disk = emptyDisk(seed);
            run = 0;
            start("boot 1", false);
            createLogs();
            directory.synced(SYNCED, true);
            disk.losePower();
            start("boot 2", false);
            assertThat(doubted()).containsExactly("other-0");
            directory.judged(5, false);
            directory.synced(SYNCED, false);
            disk.losePower();
            start("boot 3", false);
            assertThat(directory.evidence(false)).endsWith(" since run 3");
        }
    }

    /** A partition acknowledges unsynced records only once {@code synced} is false. */
    @Test
    void failedChangeLeavesTheLogNamed() throws IOException {
        start("boot 1", false);
        createLogs();
        directory.synced(SYNCED, true);
        disk.faults((operation, path, bytes) -> {
            throw new IOException("injected");
        });
        assertThatThrownBy(() -> directory.synced(SYNCED, false)).isInstanceOf(IOException.class);
        assertThat(directory.synced(SYNCED)).isTrue();
    }

    @Test
    void successorOfTheSameNameIsNotNamed() throws IOException {
        start("boot 1", false);
        createLogs();
        directory.synced(SYNCED, true);
        DataDirectory.FoundLog removed = new DataDirectory.FoundLog(
                SYNCED, new PartitionId(new TopicId(1, 6), 0), ROOT.resolve(SYNCED.toString()));
        directory.removeLog(removed);
        new NewLog(directory, SYNCED, new PartitionId(new TopicId(2, 6), 0), LogSettings.DEFAULTS).create();
        assertThat(directory.synced(SYNCED)).isFalse();
        disk.losePower();
        start("boot 2", false);
        assertThat(directory.nothingLost(false)).isFalse();
    }

    @Test
    void changeDoesNotUndoTheDistrustAfterALostWrite() throws IOException {
        start("boot", false);
        createLogs();
        directory.distrustThisBoot();
        directory.synced(SYNCED, true);
        start("boot", false);
        assertThat(directory.nothingLost(false)).isFalse();
    }
}
