package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.quorum.files.KeyframeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;

/**
 * Stores snapshots on disk: one file {@code snapshot.TERM_INDEX} with the image, and its digest beside it. A snapshot
 * counts only once it is adopted: Ratis purges its log behind the one that {@link #getLatestSnapshot} returns, so that
 * one must be complete and durable. The folder holds nothing else, since an installed snapshot replaces the whole
 * folder.
 */
final class SnapshotStore implements StateMachineStorage {
    private final Path folder;
    private volatile SingleFileSnapshotInfo latest;
    private volatile SingleFileSnapshotInfo written;

    SnapshotStore(Path folder) {
        this.folder = folder;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        Files.createDirectories(folder);
    }

    /** The adopted snapshot, or null. */
    @Override
    public SingleFileSnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /**
     * Verifies, adopts and returns the latest snapshot on disk, at the start and after an installed snapshot has
     * replaced the folder. Returns null if there is none.
     */
    synchronized AppliedState load() throws IOException {
        List<KeyframeFile> found = list();
        if (found.isEmpty()) {
            latest = null;
            return null;
        }
        KeyframeFile snapshot = found.get(0);
        byte[] bytes = snapshot.verifiedBytes();
        AppliedState state = new AppliedState(SnapshotCodec.decode(bytes), snapshot.term(), snapshot.index());
        latest = new SingleFileSnapshotInfo(new FileInfo(snapshot.path(), digest(bytes)), state.term(), state.index());
        return state;
    }

    /** Returns what is wrong with the file of the adopted snapshot, or null if it is intact or there is none. */
    String damage() {
        SingleFileSnapshotInfo adopted = latest;
        return adopted == null
                ? null
                : damage(new KeyframeFile(adopted.getFile().getPath(), adopted.getTerm(), adopted.getIndex()));
    }

    /** Returns what is wrong with that file, or null if it is intact. */
    static String damage(KeyframeFile snapshot) {
        try {
            snapshot.verifiedBytes();
            return null;
        } catch (KeyframeFile.DamagedException e) {
            return e.getMessage();
        } catch (NoSuchFileException e) {
            return snapshot.path() + " is missing";
        } catch (IOException e) {
            return snapshot.path() + " cannot be read: " + e;
        }
    }

    /** Writes a snapshot durably; {@link #adoptWritten} adopts it later. */
    void write(AppliedState state) throws IOException {
        byte[] bytes = SnapshotCodec.encode(state.image());
        Path file =
                KeyframeFile.write(folder, state.term(), state.index(), bytes).path();
        written = new SingleFileSnapshotInfo(new FileInfo(file, digest(bytes)), state.term(), state.index());
        replaceAdopted(written);
    }

    /** Ratis asks for no snapshot at the index of the adopted one, but must send the new file with its own digest. */
    private synchronized void replaceAdopted(SingleFileSnapshotInfo rewritten) {
        if (latest != null && latest.getIndex() == rewritten.getIndex()) {
            latest = rewritten;
        }
    }

    /** The digest comes from the bytes in memory, so that it cannot confirm what a disk has changed. */
    private static MD5Hash digest(byte[] bytes) {
        return MD5Hash.newInstance(HexFormat.of().parseHex(KeyframeFile.md5(bytes)));
    }

    /**
     * Adopts the last snapshot written, if it is newer. Returns the index of the adopted snapshot, -1 if there is none.
     */
    synchronized long adoptWritten() {
        SingleFileSnapshotInfo candidate = written;
        SingleFileSnapshotInfo present = latest;
        if (candidate != null && (present == null || candidate.getIndex() > present.getIndex())) {
            latest = candidate;
        }
        return latest == null ? -1 : latest.getIndex();
    }

    @Override
    public void format() {
        // Nothing to do: init creates the folder.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        int kept = policy == null ? -1 : policy.getNumSnapshotsRetained();
        SingleFileSnapshotInfo adopted = latest;
        if (kept <= 0 || adopted == null) {
            return;
        }
        for (KeyframeFile old : list().stream()
                .filter(one -> one.index() <= adopted.getIndex())
                .skip(kept)
                .toList()) {
            Files.deleteIfExists(old.path());
            Files.deleteIfExists(KeyframeFile.digestOf(old.path()));
        }
    }

    /** Lists the snapshots, latest first. */
    private List<KeyframeFile> list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.flatMap(path -> KeyframeFile.parse(path).stream())
                    .sorted(Comparator.comparingLong(KeyframeFile::index).reversed())
                    .toList();
        }
    }
}
