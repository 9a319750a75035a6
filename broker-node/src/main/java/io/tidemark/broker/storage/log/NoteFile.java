package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A <em>note</em>: an empty file in the directory of a log, whose name {@code OFFSET.OFFSET.SUBJECT.cleaned} stores a
 * few offsets. A change is one rename, and is durable after the next sync of the directory. Kafka opens a folder only
 * if each name with that ending begins with a number.
 *
 * <p>Releases that keep no notes delete all files with that ending when they open a log. So they never leave an
 * outdated note behind.
 *
 * <p>All changes block. One thread at a time makes them.
 */
final class NoteFile {

    /** The notes of one subject, and the names that they can have. */
    record Kind(String subject, Pattern names) {
        /** @param offsets a regular expression for the offsets, each with its dot */
        Kind(String subject, String offsets) {
            this(subject, Pattern.compile(offsets + Pattern.quote(subject + NewSegment.SUFFIX)));
        }

        /** For notes with this number of offsets, of which none is negative. */
        Kind(String subject, int offsets) {
            this(subject, "(\\d{1,19}\\.){" + offsets + "}");
        }

        boolean isNote(String name) {
            return name.contains(subject) && names.matcher(name).matches();
        }

        String nameOf(long... offsets) {
            return LongStream.of(offsets)
                    .mapToObj(Long::toString)
                    .collect(Collectors.joining(".", "", "." + subject + NewSegment.SUFFIX));
        }
    }

    private final Disk disk;
    private final Path directory;
    private final Kind kind;
    private volatile List<String> names = List.of();

    NoteFile(Disk disk, Path directory, Kind kind) {
        this.disk = disk;
        this.directory = directory;
        this.kind = kind;
    }

    /** Finds the note in the content of the directory. */
    void find(List<String> content) {
        names = content.stream().filter(kind::isNote).toList();
    }

    /** The names of the notes. There are several only if files were copied by hand, and then none counts. */
    List<String> names() {
        return names;
    }

    Optional<long[]> offsets() {
        if (names.size() != 1) {
            return Optional.empty();
        }
        String[] parts = names.get(0).split("\\.", -1);
        return Optional.of(Arrays.stream(parts, 0, parts.length - 2)
                .mapToLong(Long::parseLong)
                .toArray());
    }

    /** Leaves one note with these offsets. Returns true if a name has changed. */
    boolean set(long... offsets) throws IOException {
        String name = kind.nameOf(offsets);
        if (names.equals(List.of(name))) {
            return false;
        }
        // An operator may have deleted the note, which is no reason to fail the disk.
        if (names.size() == 1 && disk.exists(directory.resolve(names.get(0)))) {
            disk.move(directory.resolve(names.get(0)), directory.resolve(name));
        } else {
            delete();
            disk.create(directory.resolve(name)).close();
        }
        names = List.of(name);
        return true;
    }

    void delete() throws IOException {
        for (String name : names) {
            disk.delete(directory.resolve(name));
        }
        names = List.of();
    }
}
