package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint of a compacted log, with a second copy of its offsets (G1.38). The segments do not show these offsets,
 * and a log that has lost the file looks like one that never needed it. The copy is a {@link NoteFile} with
 * the name of the checkpoint as its subject, and shares the checkpoint's sync.
 *
 * <p>All changes block, and are durable on return. One thread at a time makes them.
 */
final class NotedCheckpoint {
    private static final Logger LOG = LoggerFactory.getLogger(NotedCheckpoint.class);

    private final Disk disk;
    private final Path path;
    private final boolean found;
    private final NoteFile note;

    /** @param names the content of the directory */
    NotedCheckpoint(Disk disk, Path directory, List<String> names, NoteFile.Kind kind) {
        this.disk = disk;
        this.path = directory.resolve(kind.subject());
        this.note = new NoteFile(disk, directory, kind);
        note.find(names);
        this.found = names.contains(kind.subject()) || !note.names().isEmpty();
    }

    /** Returns the offsets in the note of a log that is not open, and changes nothing. */
    static Optional<long[]> notedIn(Disk disk, Path directory, NoteFile.Kind kind) throws IOException {
        return new NotedCheckpoint(disk, directory, disk.list(directory), kind).note.offsets();
    }

    Path path() {
        return path;
    }

    /** True if the directory had the file or a note when the log was opened. */
    boolean found() {
        return found;
    }

    List<String> notes() {
        return note.names();
    }

    /** Returns the offsets that take the place of a missing or damaged file, and logs a warning if there are any. */
    Optional<long[]> recover() {
        Optional<long[]> offsets = note.offsets();
        if (offsets.isPresent()) {
            LOG.warn("{} is missing or damaged: rebuilding it from the name of the file {}", path, notes().get(0));
        }
        return offsets;
    }

    /** Replaces the file by one with this entry, and notes the offsets. */
    void write(String entry, long... offsets) throws IOException {
        disk.put(path, ("0\n1\n" + entry + "\n").getBytes(StandardCharsets.UTF_8));
        note.set(offsets);
        disk.syncDirectory(path.getParent());
    }

    /** Called with the offsets of a sound file: its note may be missing, or differ after a crash. */
    void confirm(long... offsets) throws IOException {
        if (note.set(offsets)) {
            disk.syncDirectory(path.getParent());
        }
    }
}
