package io.tidemark.broker.storage.journal;

import static io.tidemark.broker.storage.journal.JournalRig.BLOCK;
import static io.tidemark.broker.storage.journal.JournalRig.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.journal.JournalRig.Crash;
import io.tidemark.broker.storage.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A damaged journal doubts all logs of its directory, and no other damage lets a start ignore the journal (J8). */
@Tag("core")
class JournalDamageTest {
    private record Place(Path file, int position, int length) {}

    /** Returns a directory with two written logs, whose frames fill more than one file, and an empty log. */
    private static JournalRig crashed(int seed, Crash kind) throws IOException {
        JournalRig rig = new JournalRig(seed);
        List<TrackedLog> written = List.of(rig.create(0, 1), rig.create(1, 1));
        rig.create(2, 1).log.flushNow();
        for (int i = 0; i < 6; i++) {
            rig.append(written.get(i % 2), 2);
            rig.settle();
        }
        rig.pass(Journal.SEAL_AFTER_MS);
        assertThat(written).allMatch(log -> log.acknowledged == 6 && log.log.recoveryPoint() == 0);
        rig.crash(kind);
        return rig;
    }

    private static List<Path> files(JournalRig rig) throws IOException {
        Path folder = ROOT.resolve(JournalState.FOLDER);
        return rig.disk.list(folder).stream().map(folder::resolve).toList();
    }

    private static List<Place> frames(JournalRig rig) throws IOException {
        JournalState state = JournalState.read(rig.disk, ROOT).orElseThrow();
        List<Place> frames = new ArrayList<>();
        for (int number : state.files()) {
            Path file = JournalState.pathOf(ROOT, number);
            ByteBuffer bytes = rig.disk.view(file);
            for (int at = 0; at < bytes.limit(); at += BLOCK) {
                int length = Frame.lengthOf(bytes.slice(at, BLOCK), state.id());
                if (length > 0) {
                    frames.add(new Place(file, at, length));
                }
            }
        }
        return frames;
    }

    /** The doubts must also outlast a process that ends before the controllers know of them. */
    private static void assertAllDoubted(JournalRig rig) throws IOException {
        rig.logs.values().forEach(log -> log.acknowledged = 0);
        for (int start = 0; start < 2; start++) {
            rig.start();
            assertThat(rig.directory.files().state().doubted()).hasSize(3);
            for (TrackedLog log : rig.logs.values()) {
                log.verify();
                assertThat(log.log.unwritten()).isFalse();
            }
            rig.crash(Crash.POWER);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostOrShortFileDoubtsAllLogs(Crash kind) throws IOException {
        List<Path> files = files(crashed(0, kind));
        assertThat(files).hasSizeGreaterThan(3);
        for (Path file : files) {
            JournalRig lost = crashed(0, kind);
            lost.disk.lose(file);
            assertAllDoubted(lost);

            JournalRig cut = crashed(0, kind);
            cut.disk.cut(file, (int) cut.disk.size(file) - 1);
            assertAllDoubted(cut);
        }
    }

    @Test
    void lostFolderDoubtsAllLogs() throws IOException {
        JournalRig rig = crashed(0, Crash.POWER);
        rig.disk.lose(ROOT.resolve(JournalState.FOLDER));
        assertAllDoubted(rig);
    }

    @ParameterizedTest
    @EnumSource
    void damageInAnyFrameWithRecordsDoubtsAllLogs(Crash kind) throws IOException {
        List<Place> frames = frames(crashed(0, kind));
        assertThat(frames).hasSize(7);
        for (Place frame : frames.subList(0, 6)) {
            // These are in the id, the checksum, the length, the number, the entry's header and the batch.
            for (int at : List.of(0, 8, 15, 23, 30, frame.length - 1)) {
                JournalRig rig = crashed(0, kind);
                rig.disk.flip(frame.file, frame.position + at);
                assertAllDoubted(rig);
            }
            JournalRig rig = crashed(0, kind);
            rig.disk.failReads(frame.file, frame.position, frame.position + 1);
            assertAllDoubted(rig);
        }
    }

    @Test
    void damageInTheLastEmptyFrameLosesNothing() throws IOException {
        JournalRig rig = crashed(0, Crash.POWER);
        Place seal = frames(rig).getLast();
        rig.disk.flip(seal.file, seal.position + seal.length - 1);
        rig.startWhole();
    }

    /** The manual lets an operator write a damaged meta.properties again, with format 1. */
    @ParameterizedTest
    @EnumSource
    void journalIsReplayedAlthoughTheFormatWasWrittenByHand(Crash kind) throws IOException {
        JournalRig rig = crashed(0, kind);
        rig.disk.replace(JournalRig.META, JournalRig.PLAIN_FORMAT);
        rig.startWhole();
    }

    @Test
    void replayBelowTheRecoveryPointIsSyncedBeforeTheJournalIsDeleted() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            JournalRig rig = new JournalRig(seed);
            TrackedLog log = rig.create(0, 1);
            rig.append(log, 2);
            rig.append(log, 2);
            rig.settle();
            log.log.flushNow();
            rig.directory.files().checkpointRecoveryPoints();
            rig.crash(Crash.POWER);
            rig.disk.cut(
                    ROOT.resolve("t-0").resolve(Segment.fileName(0)),
                    log.written.get(0L).remaining());

            rig.startWhole();
            rig.crash(Crash.POWER);
            rig.startWhole();
        }
    }
}
