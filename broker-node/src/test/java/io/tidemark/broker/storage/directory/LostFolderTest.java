package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A start misses the folder of a log that has had records, however young that log was (B1). */
@Tag("core")
class LostFolderTest {
    private static final Path ROOT = Path.of("/data");
    private static final Path FOLDER = ROOT.resolve("t-0");
    private static final Path CHECKPOINT = ROOT.resolve(DataDirectory.HIGH_WATERMARKS);
    private static final LogRef LOG = new LogRef("t", 0);

    private SimDisk disk;
    private DataDirectory directory;

    @BeforeEach
    void startOnAnEmptyDisk() throws IOException {
        startOnAnEmptyDisk(0);
    }

    private void startOnAnEmptyDisk(int seed) throws IOException {
        disk = new SimDisk(new Random(seed));
        disk.createDirectory(ROOT);
        start("first");
    }

    /** Starts on that boot, and returns the logs that miss records. */
    private List<LogRef> start(String boot) throws IOException {
        directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), boot, "run on " + boot);
        directory.startLoading();
        for (DataDirectory.FoundLog found : directory.logs()) {
            directory.openLog(found, LogSettings.DEFAULTS);
        }
        directory.allLogsOpened();
        return directory.state().doubted();
    }

    private SegmentLog create(int partition) throws IOException {
        PartitionId id = new PartitionId(new TopicId(7, 1), partition);
        return new NewLog(directory, new LogName("t", partition), id, LogSettings.DEFAULTS)
                .create()
                .log();
    }

    private static void write(SegmentLog log) throws IOException {
        log.persistEpochs(log.epochs().assign(0, 0));
        log.stage(Batches.batch(0, 0, 10, 0), 0);
        log.write();
    }

    @Test
    void folderIsMissedAfterAKill() throws IOException {
        write(create(0));
        disk.lose(FOLDER);
        assertThat(start("first")).containsExactly(LOG);
    }

    @Test
    void folderIsMissedAfterALossOfPower() throws IOException {
        write(create(0));
        disk.losePower();
        disk.lose(FOLDER);
        assertThat(start("second")).containsExactly(LOG);
    }

    /** R5.26. The first batch of the other log writes the checkpoint. */
    @Test
    void logThatHasNoFolderYetIsNotMissed() throws IOException {
        new NewLog(directory, new LogName("t", 1), new PartitionId(new TopicId(7, 1), 1), LogSettings.DEFAULTS);
        write(create(0));
        assertThat(start("first")).isEmpty();
    }

    @Test
    void folderOfALogThatStartedOverIsMissed() throws IOException {
        SegmentLog log = create(0);
        log.truncation().startOver(new LogBase(50, EpochHistory.of(0, 0), log.producers()), 0);
        disk.lose(FOLDER);
        assertThat(start("first")).containsExactly(LOG);
    }

    @Test
    void checkpointAndFolderMayBeLostOneAfterTheOther() throws IOException {
        write(create(0));
        disk.lose(CHECKPOINT);
        assertThat(start("first")).isEmpty();
        disk.lose(FOLDER);
        assertThat(start("first")).containsExactly(LOG);
    }

    @Test
    void logsThatWereCreatedTogetherShareOneWrite() throws IOException {
        List<SegmentLog> logs = new ArrayList<>();
        for (int partition = 0; partition < 20; partition++) {
            logs.add(create(partition));
        }
        write(logs.remove(0));
        Object written = disk.identity(CHECKPOINT);
        for (SegmentLog log : logs) {
            write(log);
        }
        assertThat(disk.identity(CHECKPOINT)).isNotNull().isSameAs(written);
    }

    @Test
    void lossOfPowerBeforeTheFirstRecordLeavesNoLogMissing() throws IOException {
        for (int run = 0; run < 100; run++) {
            startOnAnEmptyDisk(run);
            SegmentLog log = create(0);
            create(1);
            disk.syncDirectory(FOLDER);
            disk.syncDirectory(ROOT.resolve("t-1"));
            disk.faults(SimDisk.Faults.after(new AtomicInteger(run % 10)));
            try {
                log.persistEpochs(log.epochs().assign(0, 0));
            } catch (IOException e) {
                assertThat(e).hasMessage("the process has ended");
            }
            disk.faults((operation, path, bytes) -> {});
            disk.losePower();
            assertThat(start("second")).as("run %d", run).isEmpty();
        }
    }
}
