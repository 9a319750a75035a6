package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint of a compacted log, with a second copy of its offsets (G1.38). The segments do not show these offsets,
 * and a log that has lost the file looks like one that never needed it. The copy is a <em>note</em>: an empty file
 * named {@code OFFSET.OFFSET.CHECKPOINT.cleaned}, whose change is one rename and shares the checkpoint's sync. Kafka
 * opens a folder only if each name with that ending begins with a number.
 *
 * <p>Releases that write the checkpoint but no note delete all files with that ending when they open a log. So they
 * never leave an outdated note behind.
 *
 * <p>All changes block, and are durable on return. One thread at a time makes them.
 */
final class NotedCheckpoint {
    private static final Logger LOG = LoggerFactory.getLogger(NotedCheckpoint.class);

    /** A checkpoint's file name, and the names that its notes can have. */
    record Kind(String file, Pattern note) {
        Kind(String file, int offsets) {
            this(file, Pattern.compile("(\\d{1,19}\\.){" + offsets + "}" + Pattern.quote(file + NewSegment.SUFFIX)));
        }

        boolean isNote(String name) {
            return name.contains(file) && note.matcher(name).matches();
        }
    }

    private final Disk disk;
    private final Path path;
    private final boolean found;
    /** The names of the notes. There are several only if files were copied by hand, and then none counts. */
    private volatile List<String> notes;

    /** @param names the content of the directory */
    NotedCheckpoint(Disk disk, Path directory, List<String> names, Kind kind) {
        this.disk = disk;
        this.path = directory.resolve(kind.file);
        this.notes = names.stream().filter(kind::isNote).toList();
        this.found = names.contains(kind.file) || !notes.isEmpty();
    }

    /** Returns the offsets in the note of a log that is not open, and changes nothing. */
    static Optional<long[]> notedIn(Disk disk, Path directory, Kind kind) throws IOException {
        return new NotedCheckpoint(disk, directory, disk.list(directory), kind).noted();
    }

    Path path() {
        return path;
    }

    /** True if the directory had the file or a note when the log was opened. */
    boolean found() {
        return found;
    }

    List<String> notes() {
        return notes;
    }

    /** Returns the offsets that take the place of a missing or damaged file, and logs a warning if there are any. */
    Optional<long[]> recover() {
        Optional<long[]> offsets = noted();
        if (offsets.isPresent()) {
            LOG.warn("{} is missing or damaged: rebuilding it from the name of the file {}", path, notes.get(0));
        }
        return offsets;
    }

    private Optional<long[]> noted() {
        if (notes.size() != 1) {
            return Optional.empty();
        }
        String[] parts = notes.get(0).split("\\.", -1);
        return Optional.of(Arrays.stream(parts, 0, parts.length - 2)
                .mapToLong(Long::parseLong)
                .toArray());
    }

    /** Replaces the file by one with this entry, and notes the offsets. */
    void write(String entry, long... offsets) throws IOException {
        disk.put(path, ("0\n1\n" + entry + "\n").getBytes(StandardCharsets.UTF_8));
        note(offsets);
        disk.syncDirectory(path.getParent());
    }

    /** Called with the offsets of a sound file: its note may be missing, or differ after a crash. */
    void confirm(long... offsets) throws IOException {
        if (note(offsets)) {
            disk.syncDirectory(path.getParent());
        }
    }

    /** Returns true if a name has changed. */
    private boolean note(long... offsets) throws IOException {
        String name = LongStream.of(offsets)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(".", "", "." + path.getFileName() + NewSegment.SUFFIX));
        if (notes.equals(List.of(name))) {
            return false;
        }
        // An operator may have deleted the note, which is no reason to fail the disk.
        if (notes.size() == 1 && disk.exists(path.resolveSibling(notes.get(0)))) {
            disk.move(path.resolveSibling(notes.get(0)), path.resolveSibling(name));
        } else {
            for (String other : notes) {
                disk.delete(path.resolveSibling(other));
            }
            disk.create(path.resolveSibling(name)).close();
        }
        notes = List.of(name);
        return true;
    }
}
