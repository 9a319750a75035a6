package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.log.BatchHeader;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A start knows whether the unsynced data of the last run is still there, although the machine has kept running (B1).
 */
@Tag("core")
class UnsyncedDataTest {
    private static final Path ROOT = Path.of("/data");
    private static final LogName NAME = new LogName("a-b_c.".repeat(41) + "xyz", 99_999);
    private static final Path SEGMENT = ROOT.resolve(NAME.toString()).resolve(Segment.fileName(0));
    private static final Boot BOOT = new Boot("boot 8:1 21 /", "100");

    private final SimDisk disk = new SimDisk(new Random(1));
    private SegmentLog log;
    private int syncedBytes;

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private DataDirectory open(Boot boot) throws IOException {
        disk.faults((operation, path, bytes) -> {});
        return DataDirectory.open(
                new SyncNotes(disk, ROOT, boot).watch(disk), ROOT, new MemoryOffsetIndex(), boot, "run");
    }

    @BeforeEach
    void writeSyncedAndUnsyncedBatches() throws IOException {
        disk.createDirectory(ROOT);
        DataDirectory directory = open(BOOT);
        directory.startLoading();
        log = new NewLog(directory, NAME, LogRig.ID, LogSettings.DEFAULTS)
                .create()
                .log();
        directory.allLogsOpened();
        append();
        append();
        log.flushNow();
        syncedBytes = (int) disk.size(SEGMENT);
        append();
    }

    private void append() throws IOException {
        new KeyedLog(log).append(Batches.batch(log.logEndOffset(), 0, 10, 0));
    }

    /** The process never sees the result of this sync. */
    private void killDuringSync() {
        disk.faults((operation, path, bytes) -> {
            if (operation == SimDisk.Operation.SYNC) {
                throw new Killed();
            }
        });
        assertThatThrownBy(log::flushNow).isInstanceOf(Killed.class);
    }

    @Test
    void killLosesNothing() throws IOException {
        assertThat(open(BOOT).nothingLost(false)).isTrue();
    }

    @Test
    void killDuringASyncThatSucceedsLosesNothing() throws IOException {
        killDuringSync();
        assertThat(open(BOOT).nothingLost(false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void killDuringASyncThatFailsIsNoticed(boolean shorter) throws IOException {
        killDuringSync();
        if (shorter) {
            disk.cut(SEGMENT, syncedBytes);
        } else {
            disk.flip(SEGMENT, syncedBytes + BatchHeader.SIZE);
        }
        assertThat(open(BOOT).nothingLost(false)).isFalse();
        assertThat(open(BOOT).nothingLost(false))
                .as("after a start that did not finish")
                .isFalse();
    }

    @Test
    void failedSyncIsNoticedAlthoughTheDiskTakesNothingAfterIt() throws IOException {
        boolean[] broken = new boolean[1];
        disk.faults((operation, path, bytes) -> {
            broken[0] |= operation == SimDisk.Operation.SYNC;
            if (broken[0]) {
                throw new IOException("input/output error");
            }
        });
        assertThatThrownBy(log::flushNow).isInstanceOf(LostWritesException.class);
        disk.cut(SEGMENT, syncedBytes);
        assertThat(open(BOOT).nothingLost(false)).isFalse();
    }

    @Test
    void failedSyncIsNoticedWhileItsDataCanStillBeRead() throws IOException {
        disk.faults((operation, path, bytes) -> {
            if (operation == SimDisk.Operation.SYNC) {
                throw new IOException("input/output error");
            }
        });
        assertThatThrownBy(log::flushNow).isInstanceOf(LostWritesException.class);
        assertThat(open(BOOT).nothingLost(false)).isFalse();
    }

    /** A loss of power during a sync takes nothing that was acknowledged as synced (B16). */
    @Test
    void notesOfAnotherBootLeaveTheEvidenceAlone() throws IOException {
        killDuringSync();
        disk.cut(SEGMENT, syncedBytes);
        open(new Boot("next boot", "100"));
        assertThat(disk.exists(ROOT.resolve(RunEvidence.FILE))).isTrue();
    }

    @Test
    void noteIsCheckedOnARealDevice(@TempDir Path root) throws IOException {
        Disk real = new RealDisk();
        Path segment = root.resolve(Segment.fileName(0));
        Path evidence = Files.createFile(root.resolve(RunEvidence.FILE));
        SyncNotes notes = new SyncNotes(real, root, BOOT);
        byte[] noted;
        try (Disk.File file = notes.watch(real).create(segment)) {
            file.write(new ByteBuffer[] {Batches.batch(0, 0, 10, 0)}, 0);
            file.sync();
            noted = Files.readAllBytes(root.resolve(SyncNotes.FILE));
        }
        // An erased note lacks only its first byte.
        noted[0] = (byte) String.valueOf((BOOT.mount() + " " + BOOT.instance()).hashCode())
                .charAt(0);
        Files.write(root.resolve(SyncNotes.FILE), noted);
        notes.watch(real);
        assertThat(evidence).exists();

        Files.write(root.resolve(SyncNotes.FILE), noted);
        Files.write(segment, new byte[(int) Files.size(segment)]);
        notes.watch(real);
        assertThat(evidence).doesNotExist();
    }

    @Test
    void volumeThatWasMountedAgainMayHaveLostData() throws IOException {
        assertThat(open(new Boot(BOOT.mount(), "101")).nothingLost(false)).isFalse();
    }

    /** Each start of a container or of a systemd unit has one. The controllers compare the evidence as text. */
    @Test
    void newMountNamespaceLosesNothing() throws IOException {
        String registered = open(BOOT).evidence(false);
        for (String mount : List.of("boot 8:1 127 /", "boot 8:1 99 /var/lib/kafka data")) {
            DataDirectory directory = open(new Boot(mount, "100"));
            assertThat(directory.nothingLost(false)).isTrue();
            assertThat(directory.evidence(false)).isEqualTo(registered);
            directory.startLoading();
            directory.allLogsOpened();
        }
    }

    @Test
    void noteIsReadInANewMountNamespace() throws IOException {
        killDuringSync();
        disk.cut(SEGMENT, syncedBytes);
        assertThat(open(new Boot("boot 8:1 127 /", "100")).nothingLost(false)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "b 8:1 21 /, 100, b 8:1 99 /x, 100, true,  false",
        "b 8:1 21 /, 100, b 8:1 21 /,  101, false, true",
        "b 8:1 21 /, 100, c 8:1 21 /,  100, false, true",
        "b 8:1 21 /, 100, b 8:2 21 /,  100, false, false",
        "b 8:1 21 /, 100, b 8:1 21 /,  '',  false, false",
        "b 8:1 21 /, '',  b 8:1 21 /,  100, true,  false",
        "b 8:1 21 /, '',  b 8:1 99 /,  100, false, false",
        "b 8:1 21 /, '',  b 8:1 99 /,  '',  false, false",
        "'',         '',  b 8:1 21 /,  100, false, false",
        "'',         '',  '',          '',  false, false"
    })
    void cacheIsTheSameOrANewOneOrUnknown(
            String lastMount, String lastInstance, String mount, String instance, boolean same, boolean replaced) {
        Boot last = new Boot(lastMount, lastInstance);
        assertThat(new Boot(mount, instance).continues(last)).isEqualTo(same);
        assertThat(new Boot(mount, instance).replaces(last)).isEqualTo(replaced);
    }

    @ParameterizedTest
    @ValueSource(strings = {"boot 8:1 21 /\nrun\n", "boot 8:1 21 /\nrun\n\nepoch 7"})
    void evidenceOfOlderReleasesStillCounts(String text) throws IOException {
        assertThat(new String(disk.read(ROOT.resolve(RunEvidence.FILE)), StandardCharsets.UTF_8))
                .as("the lines that they read")
                .startsWith("boot 8:1 21 /\nrun\n\n");
        disk.replace(ROOT.resolve(RunEvidence.FILE), text.getBytes(StandardCharsets.UTF_8));
        assertThat(open(BOOT).nothingLost(false)).isTrue();
    }
}
