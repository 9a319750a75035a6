package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The <em>stamp</em> of a log's folder: a random number that each of its entries in the journal repeats. An entry applies only
 * to a folder with its stamp, so a new stamp voids all earlier entries (J7). The {@link NoteFile} is named
 * {@code STAMP.stamp.cleaned}. All changes block, and are durable after the next sync of the folder.
 */
public final class StampNote {
    /** Stands for a folder without a stamp. */
    public static final long NONE = 0;

    static final NoteFile.Kind KIND = new NoteFile.Kind("stamp", "\\d{1,18}\\.");

    private static final long LARGEST = 999_999_999_999_999_999L;

    private final NoteFile file;
    private volatile long stamp;

    /** @param names the content of the folder */
    public StampNote(Disk disk, Path folder, List<String> names) {
        this.file = new NoteFile(disk, folder, KIND);
        find(names);
    }

    /** Turns random bits into a stamp. */
    public static long of(long bits) {
        return 1 + Math.floorMod(bits, LARGEST);
    }

    void find(List<String> names) {
        file.find(names);
        stamp = file.offsets().map(numbers -> numbers[0]).orElse(NONE);
    }

    public long get() {
        return stamp;
    }

    public void set(long other) throws IOException {
        if (other != NONE) {
            file.set(other);
            stamp = other;
        }
    }
}
