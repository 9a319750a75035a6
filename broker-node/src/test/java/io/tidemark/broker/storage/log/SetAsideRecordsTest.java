package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.health.SetAsideReport;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower saves records that may have been committed to separate files before it truncates them (B27). The log has
 * three segments with two batches of five records each.
 */
@Tag("core")
class SetAsideRecordsTest {
    private static final LogName NAME = new LogName("t".repeat(249), 999_999_999);
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), NAME.partition());

    private DataDirectory directory;
    private SegmentLog log;

    private SetAsideRecords write(Disk disk, Path root) throws IOException {
        disk.createDirectory(root);
        directory = DataDirectory.open(disk, root, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        log = new NewLog(directory, NAME, ID, LogSettings.DEFAULTS).create().log();
        log.persistEpochs(log.epochs().assign(0, 0));
        for (long base = 0; base < 30; base += 5) {
            if (base % 10 == 0) {
                log.roll();
            }
            log.stage(Batches.batch(base, 0, 5, 0), 0);
            log.write();
        }
        return new SetAsideRecords(disk, root);
    }

    private static List<String> batchesFrom(long offset) {
        List<String> batches = new ArrayList<>();
        for (long base = offset; base < 30; base += 5) {
            batches.addAll(Batches.describe(Batches.batch(base, 0, 5, 0)));
        }
        return batches;
    }

    private static List<String> batchesIn(Disk disk, Path directory) throws IOException {
        List<String> batches = new ArrayList<>();
        for (String file : disk.list(directory).stream().sorted().toList()) {
            batches.addAll(Batches.describe(ByteBuffer.wrap(disk.read(directory.resolve(file)))));
        }
        return batches;
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "5, 5", "7, 5", "10, 10", "29, 25"})
    void recordsOutliveTheTruncationAndTheNextAppends(long offset, long from, @TempDir Path root) throws IOException {
        SetAsideRecords aside = write(new RealDisk(), root);
        SetAsideRecords.Range range = directory.keepRecords(NAME, log, offset);
        log.truncation().to(offset);
        log.persistEpochs(log.epochs().assign(1, from));
        log.stage(Batches.batch(from, 1, 50, 0), 1);
        log.write();
        log.close();

        assertThat(range.offsets()).isEqualTo(new OffsetRange(from, 30));
        assertThat(aside.list()).containsExactly(range);
        assertThat(batchesIn(aside.disk(), range.directory())).isEqualTo(batchesFrom(from));
    }

    @Test
    void attemptThatFailsAtAnyOperationListsNothingPartialAndCanBeRepeated() throws IOException {
        boolean failed = true;
        for (int failing = 0; failed; failing++) {
            SimDisk disk = new SimDisk(new Random(failing));
            SetAsideRecords aside = write(disk, Path.of("/data"));
            int[] left = {failing};
            disk.faults((operation, path, bytes) -> {
                if (left[0]-- == 0) {
                    throw new IOException("No space left on device");
                }
            });
            try {
                directory.keepRecords(NAME, log, 5);
                failed = false;
            } catch (IOException e) {
                assertThat(aside.list()).isEmpty();
            }
            disk.faults((operation, path, bytes) -> {});
            // A failure closes the directory.
            directory = DataDirectory.open(disk, Path.of("/data"), new MemoryOffsetIndex(), "boot", "next");
            directory.startLoading();
            log = directory
                    .openLog(directory.logs().get(0), LogSettings.DEFAULTS)
                    .log();
            SetAsideRecords.Range range = directory.keepRecords(NAME, log, 5);
            disk.losePower();
            assertThat(aside.list()).containsExactly(range);
            assertThat(batchesIn(disk, range.directory())).isEqualTo(batchesFrom(5));
        }
    }

    /** safe-to-stop takes a line that begins with a partition and a colon for a replica that is out of service. */
    @Test
    void problemNamesThePartitionWithoutCallingItOutOfService() throws IOException {
        SetAsideRecords aside = write(new SimDisk(new Random(1)), Path.of("/data"));
        Path range = directory.keepRecords(NAME, log, 25).directory();
        assertThat(new SetAsideReport(() -> List.of(aside)).problems())
                .singleElement()
                .asString()
                .contains(NAME.toString(), "offsets 25 to 29", range.toString())
                .doesNotStartWith(NAME + ": ");
    }

    @Test
    void rangeWithoutSegmentFilesAndAnOperatorsNotesAreNotListed(@TempDir Path root) throws IOException {
        SetAsideRecords aside = write(new RealDisk(), root);
        Path range = directory.keepRecords(NAME, log, 25).directory();
        log.close();
        Files.writeString(root.resolve("set-aside/notes.txt"), "produced again");
        Files.move(range.resolve("00000000000000000025.log"), range.resolve("done"));
        assertThat(aside.list()).isEmpty();
    }
}
