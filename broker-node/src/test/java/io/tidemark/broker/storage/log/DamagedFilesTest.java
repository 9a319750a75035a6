package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages each file of a data directory, except segments and identities, in each way: the next start rebuilds the file,
 * logs a warning, and counts no log as intact without proof (R9.25).
 */
@Tag("cluster")
class DamagedFilesTest {
    private static final String CLEAN_SHUTDOWN = ".kafka_cleanshutdown";
    private static final String BOOT = "boot 1";
    private static final LogName NAME = new LogName("orders", 1);
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 1);
    private static final Path EPOCHS = Path.of(NAME.toString(), EpochCheckpoint.NAME);

    /** A way to damage the bytes of a file. */
    private enum Damage {
        EMPTY(bytes -> new byte[0]),
        TRUNCATED(bytes -> Arrays.copyOf(bytes, bytes.length / 2)),
        GARBAGE(bytes -> {
            byte[] other = new byte[bytes.length];
            new Random(bytes.length).nextBytes(other);
            return other;
        }),
        ZEROED(bytes -> new byte[bytes.length]);

        private final UnaryOperator<byte[]> done;

        Damage(UnaryOperator<byte[]> done) {
            this.done = done;
        }
    }

    @TempDir
    Path root;

    private final Disk disk = new RealDisk();
    private DataDirectory directory;
    private int run;

    private void open(String boot) throws IOException {
        run++;
        directory = DataDirectory.open(disk, root, RocksDbIndex.open(disk, root.resolve("index")), boot, "run " + run);
    }

    private OpenedLog load(String boot) throws IOException {
        open(boot);
        directory.startLoading();
        OpenedLog opened = directory.openLog(directory.logs().get(0), LogSettings.DEFAULTS);
        directory.allLogsOpened();
        return opened;
    }

    /** Creates a log with offsets 5 to 40 in three segments and two epochs, all synced, with a high watermark of 35. */
    @BeforeEach
    void fill() throws IOException {
        open(BOOT);
        directory.startLoading();
        SegmentLog log =
                new NewLog(directory, NAME, ID, LogSettings.DEFAULTS).create().log();
        directory.allLogsOpened();
        for (int batch = 0; batch < 4; batch++) {
            int epoch = batch < 2 ? 0 : 3;
            log.persistEpochs(log.epochs().assign(epoch, log.logEndOffset()));
            log.stage(Batches.batch(log.stagedEndOffset(), epoch, 10, 0), epoch);
            log.write();
            if (batch < 2) {
                log.roll();
            }
        }
        log.raiseLogStart(5);
        log.close();
        directory.checkpointHighWatermarks(Map.of(ID, 35L));
        directory.closeCleanly(77);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    /** Makes the last run look like one that was killed. */
    private void noOrderlyStop() throws IOException {
        Files.delete(root.resolve(CLEAN_SHUTDOWN));
    }

    /** @param file in the index directory: the beginning or the end of a file's name */
    private void damage(Path file, Damage damage) throws IOException {
        Path path = root.resolve(file);
        if (file.startsWith("index")) {
            String part = file.getFileName().toString();
            path = disk.list(path.getParent()).stream()
                    .filter(name -> name.startsWith(part) || name.endsWith(part))
                    .map(path::resolveSibling)
                    .findFirst()
                    .orElseThrow();
        }
        Files.write(path, damage.done.apply(Files.readAllBytes(path)));
    }

    private static Stream<Arguments> everyFileAndDamage() {
        return Stream.of(
                        Path.of(DataDirectory.HIGH_WATERMARKS),
                        Path.of(DataDirectory.RECOVERY_POINTS),
                        Path.of(DataDirectory.LOG_STARTS),
                        Path.of("boot-evidence"),
                        Path.of(CLEAN_SHUTDOWN),
                        EPOCHS,
                        Path.of("index", "CURRENT"),
                        Path.of("index", "MANIFEST"),
                        Path.of("index", ".sst"))
                .flatMap(file -> Arrays.stream(Damage.values())
                        .flatMap(damage -> Stream.of(true, false).map(clean -> Arguments.of(file, damage, clean))));
    }

    @ParameterizedTest
    @MethodSource("everyFileAndDamage")
    void damagedFileIsRebuiltWithAWarning(Path file, Damage damage, boolean clean) throws IOException {
        if (!clean && file.endsWith(CLEAN_SHUTDOWN)) {
            return;
        }
        damage(file, damage);
        if (!clean) {
            noOrderlyStop();
        }
        try (LogLines lines = new LogLines()) {
            OpenedLog opened = load(BOOT);
            assertThat(opened.cut()).isFalse();
            assertThat(opened.log().logStartOffset()).isEqualTo(5);
            assertThat(opened.log().logEndOffset()).isEqualTo(40);
            assertThat(opened.log().epochs()).isEqualTo(EpochHistory.of(0, 5, 3, 20));
            assertThat(opened.highWatermark()).isEqualTo(file.endsWith(DataDirectory.HIGH_WATERMARKS) ? 5 : 35);
            opened.log().abandon();
            Path named = file.startsWith("index") ? Path.of("index") : file;
            assertThat(lines.all()).singleElement().asString().contains(root.resolve(named) + " is damaged");
        }
        directory.close();
        try (LogLines lines = new LogLines()) {
            OpenedLog again = load(BOOT);
            assertThat(again.log().logStartOffset()).isEqualTo(5);
            again.log().abandon();
            assertThat(lines.all()).as("it was rebuilt").isEmpty();
        }
    }

    @Test
    void deletedRecordsStayDeletedWithoutTheLogStartOffsets() throws IOException {
        Files.delete(root.resolve(DataDirectory.LOG_STARTS));

        try (LogLines lines = new LogLines()) {
            SegmentLog log = load(BOOT).log();
            log.abandon();
            assertThat(log.logStartOffset()).isEqualTo(5);
            assertThat(lines.all()).singleElement().asString().contains(DataDirectory.LOG_STARTS + " is missing");
        }
    }

    /** After a reboot, recovery does not read below the recovery point; if that is lost, nothing counts as synced. */
    @Test
    void withoutRecoveryPointsARebootVerifiesTheWholeLog() throws IOException {
        damage(Path.of(DataDirectory.RECOVERY_POINTS), Damage.ZEROED);
        noOrderlyStop();
        LogRig.damage(root.resolve(NAME.toString()).resolve(Segment.fileName(10)), 80);

        OpenedLog opened = load("boot 2");

        assertThat(opened.log().logEndOffset()).isEqualTo(10);
        assertThat(opened.cut()).isTrue();
        assertThat(directory.nothingLost(false)).isFalse();
        opened.log().abandon();
    }

    /**
     * Without these checkpoints, recovery would not notice a log that ends below its high watermark or recovery point.
     */
    @ParameterizedTest
    @ValueSource(strings = {DataDirectory.HIGH_WATERMARKS, DataDirectory.RECOVERY_POINTS})
    void noLogCountsAsIntactIfItsCheckpointWasDamaged(String file) throws IOException {
        noOrderlyStop();
        damage(Path.of(file), Damage.EMPTY);
        open(BOOT);
        directory.startLoading();
        directory.close();
        OpenedLog opened = load(BOOT);
        assertThat(directory.nothingLost(false))
                .as("the start before found the damage and ended before anybody heard of it")
                .isFalse();
        assertThat(directory.evidence(false)).isEqualTo(BOOT + " since run 3");
        opened.log().abandon();
    }

    @Test
    void orderlyStopIsIgnoredWithoutRecoveryPoints() throws IOException {
        damage(Path.of(DataDirectory.RECOVERY_POINTS), Damage.TRUNCATED);
        OpenedLog opened = load(BOOT);
        assertThat(directory.cleanBrokerEpoch()).isEmpty();
        assertThat(directory.nothingLost(false)).isFalse();
        opened.log().abandon();
    }

    @Test
    void orderlyStopCountsWithoutHighWatermarks() throws IOException {
        damage(Path.of(DataDirectory.HIGH_WATERMARKS), Damage.GARBAGE);
        open(BOOT);
        assertThat(directory.cleanBrokerEpoch()).hasValue(77);
    }
}
