package io.tidemark.quorum.ratis.guard;

import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Syncs what Ratis 3.3.1 leaves unsynced, before a controller promises anything that rests on it (R7.101). Ratis syncs
 * the content of its log and of its vote, but no directory and no snapshot that it receives. A failed sync ends the
 * node. Thread-safe.
 */
public final class RatisSyncs implements AutoCloseable {
    private final Path group;
    private final Path current;
    private final BiConsumer<String, Throwable> fatal;

    /**
     * The log file that is being written, whose name is durable.
     *
     * @param pin keeps the file system from giving {@code key} to a new file of the same name, after a truncation
     */
    private record OpenSegment(Path path, Object key, FileChannel pin) {}

    private final TermNote terms;
    private long firstTerm;

    /** Null if there is none. */
    private OpenSegment open;

    interface Work {
        void run() throws IOException;
    }

    /** @param group the folder in which Ratis keeps the log, the vote and the snapshots */
    public RatisSyncs(Path group, BiConsumer<String, Throwable> fatal) {
        this.group = group;
        this.current = group.resolve(NodeFiles.CURRENT);
        this.fatal = fatal;
        this.terms = new TermNote(group);
    }

    Path group() {
        return group;
    }

    /** The term that this controller had reached when it started. */
    long firstTerm() {
        return firstTerm;
    }

    /** Ends the node. */
    void failed(Throwable cause) {
        fatal.accept("the metadata log cannot be written", cause);
    }

    /**
     * Called before Ratis reads its log, all of which it counts as synced. The last process may have ended before a
     * sync of the open file, or because that sync failed. Linux then keeps the pages as clean, and only a write makes
     * it try them again. Ratis closes a file only after its sync has succeeded.
     */
    public void beforeStart() throws IOException {
        firstTerm = terms.begin();
        for (Path file : Folders.list(current)) {
            if (SegmentFile.parse(file).filter(SegmentFile::isOpen).isPresent()) {
                try {
                    writeAgain(file);
                } catch (IOException e) {
                    // This may be the report of an earlier failure, which no process has received yet.
                    writeAgain(file);
                }
            }
        }
    }

    private static void writeAgain(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
            for (long at = 0; channel.read(bytes.clear(), at) > 0; ) {
                for (bytes.flip(); bytes.hasRemaining(); ) {
                    at += channel.write(bytes, at);
                }
            }
            channel.force(true);
        } catch (IOException e) {
            throw new IOException(
                    file + " cannot be synced (" + e.getMessage() + "): check its disk, and mount it again", e);
        }
    }

    /** Called once Ratis has created or found its folders. The last process may have ended before a sync. */
    void started() throws IOException {
        for (Path folder : List.of(current, group, group.getParent())) {
            Folders.sync(folder);
        }
    }

    /** Called before this controller votes, leads or follows in a term: makes the term and its own vote durable. */
    void termBegins(long term) {
        orEnd(() -> terms.reach(term));
    }

    /** Called when a snapshot has arrived in full, before Ratis deletes the snapshots and the log that it replaces. */
    void snapshotReceived() {
        orEnd(() -> syncReceived(group.resolve("tmp")));
        orEnd(() -> NewestLogFile.forget(group));
    }

    private static void syncReceived(Path folder) throws IOException {
        for (Path file : Folders.list(folder)) {
            if (Files.isDirectory(file)) {
                syncReceived(file);
            } else if (file.getFileName().toString().contains(".corrupt")) {
                // Ratis keeps every snapshot that arrived damaged, and never deletes one.
                Files.delete(file);
            } else {
                Folders.syncFile(file);
            }
        }
        Folders.sync(folder);
    }

    /** Called after Ratis has renamed the folder of a received snapshot. */
    void snapshotInstalled() {
        orEnd(() -> Folders.sync(group));
    }

    /** Called before each sync of the log. Syncs the folder if the entries are in a new file. */
    synchronized void beforeLogSync() {
        orEnd(() -> {
            if (open == null || !isStillThere(open)) {
                Folders.sync(current);
                close();
                open = openSegment();
            }
        });
    }

    /** Called before Ratis removes entries that the leader does not have, which may delete the newest file. */
    synchronized void beforeTruncation() {
        orEnd(() -> NewestLogFile.forget(group));
        close();
    }

    private static boolean isStillThere(OpenSegment segment) throws IOException {
        try {
            return Objects.equals(key(segment.path()), segment.key());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private OpenSegment openSegment() throws IOException {
        for (Path file : Folders.list(current)) {
            Optional<SegmentFile> segment = SegmentFile.parse(file).filter(SegmentFile::isOpen);
            if (segment.isPresent()) {
                NewestLogFile.beginsAt(group, segment.get().first());
                return new OpenSegment(file, key(file), FileChannel.open(file));
            }
        }
        return null;
    }

    private static Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** Runs the work to its end, although Ratis interrupts its threads at every change of role. */
    void orEnd(Work work) {
        boolean interrupted = false;
        for (boolean done = false; !done; ) {
            interrupted |= Thread.interrupted();
            done = attempt(work);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if the work was interrupted. */
    private boolean attempt(Work work) {
        try {
            work.run();
        } catch (ClosedByInterruptException e) {
            return false;
        } catch (NoSuchFileException e) {
            // The directory was deleted under the running controller, which its health port reports.
            return true;
        } catch (IOException e) {
            failed(e);
        }
        return true;
    }

    @Override
    public synchronized void close() {
        if (open != null) {
            FileChannel pin = open.pin();
            open = null;
            orEnd(pin::close);
        }
    }
}
