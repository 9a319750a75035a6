package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.KeyedLog;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogRig;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Data that a log counts as synced is on the device, although a failed sync has left pages in the cache (B28). */
@Tag("core")
class FailedSyncTest {
    private static final Path ROOT = Path.of("/data");
    private static final LogName NAME = new LogName("t", 0);
    private static final Path FOLDER = ROOT.resolve(NAME.toString());
    private static final Boot BOOT = new Boot("boot 8:1 21 /", "100");
    private static final int SEEDS = 40;
    private static final int RECORDS = 10;

    /** How the directory comes to be opened again. */
    enum Return {
        DISK_ONLINE,
        RESTART,
        /** The process has ended without leaving any trace of the failure. */
        RESTART_WITHOUT_NOTE
    }

    private SimDisk disk;
    private MemoryOffsetIndex index;
    private LogSettings settings;
    private DataDirectory directory;
    private SegmentLog log;

    private void open(Disk view, Boot boot, boolean alone) throws IOException {
        disk.faults((operation, path, bytes) -> {});
        directory = DataDirectory.open(view, ROOT, index, boot, "run", new BrokenMoves(List.of(), alone));
        directory.startLoading();
        log = directory.logs().isEmpty()
                ? new NewLog(directory, NAME, LogRig.ID, settings).create().log()
                : directory.openLog(directory.logs().get(0), settings).log();
        directory.allLogsOpened(settings.disk().synced());
    }

    private void append(int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            new KeyedLog(log).append(Batches.batch(log.logEndOffset(), 0, RECORDS, 0));
        }
    }

    /** Writes synced batches, and then others whose sync fails. The seed picks durability, roll and index. */
    private void failASync(int seed) throws IOException {
        disk = new SimDisk(new Random(seed));
        index = new MemoryOffsetIndex();
        settings = LogSettings.DEFAULTS.withSynced(seed % 2 == 0).withIndexSpacing(0, 0);
        disk.createDirectory(ROOT);
        open(disk, BOOT, false);
        append(2);
        log.flushNow();
        if (seed % 5 == 0) {
            directory.checkpointRecoveryPoints();
        }
        append(3);
        if (seed % 3 == 0) {
            log.roll();
            append(1);
            index.flush();
        }
        if (!settings.disk().synced()) {
            directory.checkpointHighWatermarks(Map.of(LogRig.ID, log.logEndOffset()));
        }
        failSyncs();
        assertThatThrownBy(log::flushNow).isInstanceOf(LostWritesException.class);
        assertThat(disk.hidesHole(FOLDER)).isTrue();
    }

    private void failSyncs() {
        disk.faults((operation, path, bytes) -> {
            if (operation == SimDisk.Operation.SYNC) {
                throw new IOException("no space left on device");
            }
        });
    }

    private void reopen(Return how) throws IOException {
        if (how == Return.RESTART) {
            directory.distrustThisBoot();
        }
        open(disk, BOOT, how == Return.DISK_ONLINE);
    }

    private void assertLaterRecordsSurviveAMount() throws IOException {
        append(2);
        log.flushNow();
        long synced = log.recoveryPoint();
        disk.losePower();
        index.crash();
        open(disk, new Boot(BOOT.mount(), "101"), false);
        assertThat(log.logEndOffset()).isEqualTo(synced);
    }

    @ParameterizedTest
    @EnumSource
    void recordsInThePageCacheAreWrittenAgain(Return how) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            failASync(seed);
            long end = log.logEndOffset();
            reopen(how);
            assertThat(log.logEndOffset()).as("seed %d", seed).isEqualTo(end);
            assertLaterRecordsSurviveAMount();
        }
    }

    @ParameterizedTest
    @EnumSource
    void logIsCutAtAHoleWhosePagesWereEvicted(Return how) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            failASync(seed);
            long end = log.logEndOffset();
            disk.evict();
            reopen(how);
            assertThat(log.logEndOffset()).as("seed %d", seed).isBetween(2L * RECORDS, end - 1);
            assertLaterRecordsSurviveAMount();
        }
    }

    @Test
    void directoryStaysClosedAndKeepsItsRecordsWhileSyncsFail() throws IOException {
        failASync(1);
        long end = log.logEndOffset();
        DataDirectory again = DataDirectory.open(disk, ROOT, index, BOOT, "run");
        again.startLoading();
        assertThatThrownBy(() -> again.openLog(again.logs().get(0), settings)).isInstanceOf(LostWritesException.class);

        reopen(Return.RESTART_WITHOUT_NOTE);
        assertThat(log.logEndOffset()).isEqualTo(end);
        assertLaterRecordsSurviveAMount();
    }

    @Test
    void logIsNotCutBecauseItsDiskCannotBeRead() throws IOException {
        failASync(1);
        long end = log.logEndOffset();
        Path segment = FOLDER.resolve(Segment.fileName(0));
        disk.failReads(segment, 0, Integer.MAX_VALUE);
        assertThatThrownBy(() -> reopen(Return.DISK_ONLINE)).isInstanceOf(UnreadableException.class);

        disk.failReads(segment, 0, 0);
        reopen(Return.DISK_ONLINE);
        assertThat(log.logEndOffset()).isEqualTo(end);
    }

    @Test
    void logIsCutWhereWritingAgainDoesNotReachTheDevice() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            failASync(seed);
            long end = log.logEndOffset();
            open(withoutOverwrites(), BOOT, false);
            assertThat(log.logEndOffset()).as("seed %d", seed).isBetween(2L * RECORDS, end - 1);
            // With fsync, nobody was told of these records.
            assertThat(directory.state().doubted()).hasSize(settings.disk().synced() ? 0 : 1);
            assertLaterRecordsSurviveAMount();
        }
    }

    private Disk withoutOverwrites() {
        return new ForwardingDisk(disk) {
            @Override
            public File open(Path path) throws IOException {
                return new ForwardingFile(super.open(path)) {
                    @Override
                    public void write(ByteBuffer[] sources, long position) throws IOException {
                        if (position >= size()) {
                            super.write(sources, position);
                        }
                    }
                };
            }
        };
    }

    /** The kernel reports the failure to one caller, which may be compaction and not the flush. */
    @Test
    void noLaterSyncOfTheSegmentSucceeds() throws IOException {
        disk = new SimDisk(new Random(1));
        index = new MemoryOffsetIndex();
        settings = LogSettings.DEFAULTS;
        disk.createDirectory(ROOT);
        open(disk, BOOT, false);
        append(2);
        var first = log.flushTask();
        failSyncs();
        assertThatThrownBy(first::run).isInstanceOf(LostWritesException.class);
        log.completed(first);
        disk.faults((operation, path, bytes) -> {});

        assertThatThrownBy(log::close).isInstanceOf(LostWritesException.class);
        assertThat(log.recoveryPoint()).isZero();
    }
}
