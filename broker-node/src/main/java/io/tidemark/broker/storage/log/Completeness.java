package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers where a compacted log may end (G1.37). Compaction removes a record for a newer one of the same key. A log
 * that ends between the two has neither, although the key had a value at that offset.
 *
 * <pre>
 *   log start        cleanedTo       copyFrom         copyTo
 *       |-- incomplete --|-- complete --|-- incomplete --|-- complete --&gt;
 * </pre>
 *
 * The second range exists after a follower has copied batches that its leader had compacted. The offsets are in the file
 * {@value #FILE}, which only such logs have. Methods that change them block, and the change is durable on return.
 */
final class Completeness {
    static final String FILE = "compaction-checkpoint";
    static final NoteFile.Kind KIND = new NoteFile.Kind(FILE, 3);

    private static final Logger LOG = LoggerFactory.getLogger(Completeness.class);

    private record Offsets(long cleanedTo, long copyFrom, long copyTo) {
        static final Offsets NONE = new Offsets(0, 0, 0);

        static Offsets of(long[] noted) {
            return new Offsets(noted[0], noted[1], noted[2]);
        }
    }

    final NotedCheckpoint file;
    private volatile Offsets offsets = Offsets.NONE;

    /** For a new log. */
    Completeness(Disk disk, Path directory) {
        this.file = new NotedCheckpoint(disk, directory, List.of(), KIND);
    }

    /**
     * @param names the content of the directory
     * @param highWatermark takes the place of offsets that are lost: nothing above it is compacted
     */
    Completeness(Disk disk, Path directory, List<String> names, long highWatermark) throws IOException {
        this.file = new NotedCheckpoint(disk, directory, names, KIND);
        if (!file.found()) {
            return;
        }
        try {
            offsets = read(disk, file.path());
            file.confirm(offsets.cleanedTo, offsets.copyFrom, offsets.copyTo);
        } catch (NoSuchFileException | CheckpointText.Malformed | NumberFormatException e) {
            write(file.recover().map(Offsets::of).orElseGet(() -> worstCase(highWatermark)));
        }
    }

    private Offsets worstCase(long highWatermark) {
        LOG.warn(
                "{} is missing or damaged: the log counts as compacted up to its high watermark {}",
                file.path(),
                highWatermark);
        return new Offsets(highWatermark, 0, 0);
    }

    private static Offsets read(Disk disk, Path path) throws IOException {
        Offsets read = Offsets.NONE;
        for (String[] fields : CheckpointText.parse(disk.read(path), 3)) {
            read = new Offsets(Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        }
        return read;
    }

    /** Returns {@link #completeFrom} of a log that is not open, and changes nothing. */
    static long storedIn(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        try {
            Offsets stored = disk.exists(path)
                    ? read(disk, path)
                    : NotedCheckpoint.notedIn(disk, directory, KIND)
                            .map(Offsets::of)
                            .orElse(Offsets.NONE);
            return Math.max(stored.cleanedTo, stored.copyTo);
        } catch (CheckpointText.Malformed | NumberFormatException e) {
            throw new IOException(path + " is damaged: restart its broker, which writes it anew", e);
        }
    }

    /** Returns the offset from which on every end is complete; 0 if nothing was compacted. Any thread may call this. */
    long completeFrom() {
        Offsets now = offsets;
        return Math.max(now.cleanedTo, now.copyTo);
    }

    /** Returns the highest offset at or below {@code end} at which the log is complete; 0 if it must start over. */
    long completeEnd(long end) {
        Offsets now = offsets;
        long before = end < now.copyTo ? Math.min(end, now.copyFrom) : end;
        return before < now.cleanedTo ? 0 : before;
    }

    /** Called before records are removed for newer ones below {@code offset}. */
    void cleans(long offset) throws IOException {
        store(new Offsets(Math.max(offsets.cleanedTo, offset), offsets.copyFrom, offsets.copyTo));
    }

    /** Called before a log that ends at {@code end} takes batches that were compacted up to {@code offset} at most. */
    void copies(long end, long offset) throws IOException {
        store(
                end < offsets.copyTo
                        ? new Offsets(offsets.cleanedTo, offsets.copyFrom, Math.max(offsets.copyTo, offset))
                        : new Offsets(completeFrom(), end, offset));
    }

    /** Called after the log was cut at an offset that {@link #completeEnd} returned. */
    void cutAt(long end) throws IOException {
        if (end < offsets.copyTo) {
            store(new Offsets(offsets.cleanedTo, 0, 0));
        }
    }

    /** Makes the log complete from {@code end} on, whatever it lacks; 0 for a log that was emptied. */
    void reset(long end) throws IOException {
        store(new Offsets(end, 0, 0));
    }

    private void store(Offsets changed) throws IOException {
        if (!changed.equals(offsets)) {
            write(changed);
        }
    }

    private void write(Offsets changed) throws IOException {
        String entry = changed.cleanedTo + " " + changed.copyFrom + " " + changed.copyTo;
        file.write(entry, changed.cleanedTo, changed.copyFrom, changed.copyTo);
        offsets = changed;
    }
}
