package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the first and the last segment of a log, so that recovery notices if one of them is lost (G3.14). The note is
 * the name of an empty file, {@code FIRST.LAST.SYNCED.segments.cleaned}, so a change is one rename and waits for no
 * sync. It is durable after the next sync of the log's directory.
 *
 * <p>Releases that keep no note delete all files with that ending when they open a log. So their retention never leaves
 * an outdated note behind.
 *
 * <p>All changes block. A roll, a flush and a deletion of segments may make them at the same time.
 */
final class SegmentNote {
    private static final String SUFFIX = ".segments" + NewSegment.SUFFIX;
    private static final Pattern NAME =
            Pattern.compile("(\\d{1,19})\\.(\\d{1,19})\\.(-1|\\d{1,19})" + Pattern.quote(SUFFIX));

    /**
     * The base offsets of three segments.
     *
     * @param first the log has not deleted this segment
     * @param last after a loss of power, the note may have survived without this segment
     * @param synced the name of this segment and all segments before it are durable; -1 if no flush has noted one
     */
    record Bases(long first, long last, long synced) {
        /** Stands for a log without a note, of which no segment is expected. */
        static final Bases UNKNOWN = new Bases(Long.MAX_VALUE, -1, -1);

        String fileName() {
            return first + "." + last + "." + synced + SUFFIX;
        }
    }

    private final Disk disk;
    private final Path directory;
    private volatile Bases bases = Bases.UNKNOWN;

    SegmentNote(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * Finds the note among the names of the directory. Several come from files that were copied by hand: none counts.
     */
    void find(List<String> names) {
        List<Matcher> notes =
                names.stream().map(NAME::matcher).filter(Matcher::matches).toList();
        if (notes.size() == 1) {
            Matcher note = notes.get(0);
            bases = new Bases(
                    Long.parseLong(note.group(1)), Long.parseLong(note.group(2)), Long.parseLong(note.group(3)));
        }
    }

    Bases bases() {
        return bases;
    }

    boolean exists() {
        return !bases.equals(Bases.UNKNOWN);
    }

    /** Creates the note if there is none. Returns true if it has changed one that was there. */
    synchronized boolean set(long first, long last) throws IOException {
        boolean existed = exists();
        return store(new Bases(first, last, Math.min(bases.synced, last))) && existed;
    }

    /** Called before the segments below this one are deleted. */
    synchronized void first(long base) throws IOException {
        if (exists()) {
            set(base, bases.last);
        }
    }

    /** Called after this segment was created, or before the segments behind it are deleted. */
    synchronized void last(long base) throws IOException {
        if (exists()) {
            set(bases.first, base);
        }
    }

    /** Called when the name of this segment and all segments before it are durable. Returns true if that is new. */
    synchronized boolean synced(long base) throws IOException {
        return exists() && base > bases.synced && store(new Bases(bases.first, bases.last, base));
    }

    /** Called before the log deletes its only segment. */
    synchronized void delete() throws IOException {
        if (exists()) {
            disk.delete(directory.resolve(bases.fileName()));
            bases = Bases.UNKNOWN;
        }
    }

    private boolean store(Bases changed) throws IOException {
        if (changed.equals(bases)) {
            return false;
        }
        Path old = directory.resolve(bases.fileName());
        Path path = directory.resolve(changed.fileName());
        // An operator may have deleted the file, which is no reason to fail the disk.
        if (exists() && disk.exists(old)) {
            disk.move(old, path);
        } else {
            disk.create(path).close();
        }
        bases = changed;
        return true;
    }
}
