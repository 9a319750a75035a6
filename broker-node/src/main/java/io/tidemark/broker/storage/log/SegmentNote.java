package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Names the first and the last segment of a log, so that recovery notices if one of them is lost (G3.14). The
 * {@link NoteFile} is named {@code FIRST.LAST.SYNCED.segments.cleaned}, and no change waits for a sync.
 *
 * <p>All changes block. A roll, a flush and a deletion of segments may make them at the same time.
 */
final class SegmentNote {
    private static final NoteFile.Kind KIND = new NoteFile.Kind("segments", "(\\d{1,19}\\.){2}(-1|\\d{1,19})\\.");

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
            return KIND.nameOf(first, last, synced);
        }
    }

    private final NoteFile file;
    private volatile Bases bases = Bases.UNKNOWN;

    SegmentNote(Disk disk, Path directory) {
        this.file = new NoteFile(disk, directory, KIND);
    }

    /** Finds the note among the names of the directory. */
    void find(List<String> names) {
        file.find(names);
        file.offsets().ifPresent(offsets -> bases = new Bases(offsets[0], offsets[1], offsets[2]));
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
            file.delete();
            bases = Bases.UNKNOWN;
        }
    }

    private boolean store(Bases changed) throws IOException {
        if (changed.equals(bases)) {
            return false;
        }
        file.set(changed.first, changed.last, changed.synced);
        bases = changed;
        return true;
    }
}
