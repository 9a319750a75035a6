package io.tidemark.quorum.ratis.guard;

import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tells whether Ratis has finished with the last snapshot that it received (R7.108). Ratis answers the leader while two of its
 * threads still work on that snapshot, and a second one then makes them drop a reload or the closing of a log file. Thread-safe.
 */
final class LastInstallation {
    /** Ratis ignores a failure to close or delete the replaced file, so that file may stay for good. */
    private static final long FILE_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path current;
    private long index = -1;
    private long atNanos;

    /** The first index of the open log file that the snapshot has replaced, or -1. */
    private long replaced = -1;

    /** The thread that loads snapshots and applies entries. */
    private Thread updater;

    LastInstallation(Path group) {
        this.current = group.resolve(NodeFiles.CURRENT);
    }

    /** Called when a snapshot has arrived, and the log ends before it. */
    synchronized void begins(long snapshotIndex, long nextIndex) throws IOException {
        index = snapshotIndex;
        atNanos = System.nanoTime();
        replaced = files().filter(file -> file.isOpen() && file.first() < nextIndex)
                .mapToLong(SegmentFile::first)
                .max()
                .orElse(-1);
    }

    /** Called on the thread that loads the snapshot. */
    synchronized void loads() {
        updater = Thread.currentThread();
    }

    /** The updater has left its reload once it applies entries, or waits for them. */
    synchronized boolean isOver(long appliedIndex) throws IOException {
        boolean loaded = appliedIndex > index
                || index < 0
                || (appliedIndex == index && updater != null && updater.getState() == Thread.State.TIMED_WAITING);
        return loaded
                && (replaced < 0
                        || System.nanoTime() - atNanos > FILE_PATIENCE_NANOS
                        || files().noneMatch(file -> file.first() == replaced));
    }

    private Stream<SegmentFile> files() throws IOException {
        return Folders.list(current).stream().flatMap(file -> SegmentFile.parse(file).stream());
    }
}
