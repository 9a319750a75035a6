package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.EpochCheckpoint;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ReplicaReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A log reports that it was never written only if that is true, also after a loss of power (R5.24, R7.74). */
@Tag("core")
class UnwrittenLogTest {
    private static final Path ROOT = Path.of("/data");
    private static final LogName NAME = new LogName("t", 0);
    private static final Path FOLDER = ROOT.resolve(NAME.toString());
    private static final PartitionId ID = new PartitionId(new TopicId(7, 1), 0);

    private SimDisk disk;
    private DataDirectory directory;

    /** Starts on that boot, and returns the reports of the logs that are found. */
    private List<ReplicaReport> start(String boot) throws IOException {
        directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), boot, "run on " + boot);
        directory.startLoading();
        List<ReplicaReport> reports = new ArrayList<>();
        for (DataDirectory.FoundLog found : directory.logs()) {
            reports.add(directory.openLog(found, LogSettings.DEFAULTS).report(1, ID));
        }
        directory.allLogsOpened();
        return reports;
    }

    /** Returns a new log whose folder has reached the disk. */
    private SegmentLog create(int seed) throws IOException {
        disk = new SimDisk(new Random(seed));
        disk.createDirectory(ROOT);
        start("first");
        SegmentLog log =
                new NewLog(directory, NAME, ID, LogSettings.DEFAULTS).create().log();
        disk.syncDirectory(FOLDER);
        disk.syncDirectory(ROOT);
        return log;
    }

    private static void write(SegmentLog log) throws IOException {
        log.persistEpochs(log.epochs().assign(0, 0));
        log.stage(Batches.batch(0, 0, 10, 0), 0);
        log.write();
    }

    @Test
    void leadingAndFollowingWithoutRecordsKeepTheProof() throws IOException {
        SegmentLog log = create(0);
        log.announceEpochs(log.epochs().assign(3, 0));
        log.truncation().to(0);
        log.announceEpochs(log.epochs().assign(5, 0));
        disk.losePower();
        assertThat(start("second")).singleElement().matches(ReplicaReport::unwritten);
    }

    @Test
    void logThatHasLostAllRecordsIsNeverReportedAsUnwritten() throws IOException {
        int emptied = 0;
        for (int seed = 0; seed < 100; seed++) {
            write(create(seed));
            for (String boot : List.of("second", "third")) {
                disk.losePower();
                ReplicaReport report = start(boot).get(0);
                assertThat(report.unwritten())
                        .as("seed %d, %s boot", seed, boot)
                        .isFalse();
                emptied += report.logEnd() == 0 ? 1 : 0;
            }
        }
        assertThat(emptied).isPositive();
    }

    @Test
    void checkpointOfRecordsOutweighsAMissingFileOfEpochs() throws IOException {
        write(create(0));
        directory.checkpointHighWatermarks(Map.of(ID, 10L));
        disk.delete(FOLDER.resolve(EpochCheckpoint.NAME));
        disk.cut(FOLDER.resolve(Segment.fileName(0)), 0);
        assertThat(start("second")).singleElement().matches(report -> !report.unwritten());
        assertThat(start("third")).singleElement().matches(report -> !report.unwritten());
    }
}
