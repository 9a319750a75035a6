package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.broker.storage.log.BatchScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@value #FILE}: lets the next run find a failed sync that this run had no time or no disk to record (B1).
 *
 * <p>The kernel reports a failed sync once, to a process that may be dying. So each sync of a segment is noted before
 * it begins, and the note is erased when it has succeeded. A note that is left belongs to a sync that has failed, or
 * that a kill has overtaken. The next run tells the two apart by reading the noted bytes from the device.
 *
 * <p>The file is never synced: notes matter only on the boot that wrote them. It has slots of {@value #SLOT_BYTES}
 * bytes. A note is a line with a hash of the boot, the first and the last position, and the path of the segment.
 */
public final class SyncNotes implements AutoCloseable {
    static final String FILE = "syncs-in-progress";

    private static final Logger LOG = LoggerFactory.getLogger(SyncNotes.class);
    private static final int SLOT_BYTES = 512;
    private static final Pattern NOTE = Pattern.compile("(-?\\d{1,10}) (\\d{1,18}) (\\d{1,18}) ([\\w.~\\-/]+)\n");
    /** The last position in the note of a sync that is known to have failed. No file is that long. */
    private static final long FAILED = 1L << 40;

    private final Disk disk;
    private final Path root;
    private final Path path;
    private final Boot mounted;
    /** The slots that hold a note. Guarded by this. */
    private final BitSet taken = new BitSet();

    /** The hash in the notes of this run, set by {@link #watch}. */
    private volatile String boot;

    /** Null until {@link #watch}, and after a failure. */
    private Disk.File open;

    /** @param disk holds the notes, in the data directory {@code root} */
    public SyncNotes(Disk disk, Path root, Boot boot) {
        this.disk = disk;
        this.root = root;
        this.path = root.resolve(FILE);
        this.mounted = boot;
    }

    private static String hash(Boot boot) {
        return String.valueOf((boot.mount() + " " + boot.instance()).hashCode());
    }

    /**
     * Blocking: checks the notes of the last run, and returns a view of {@code data} whose syncs are noted. If a sync
     * has failed, this does what that run should have done: see {@link DataDirectory#distrustThisBoot}. Call this
     * before the directory is opened.
     */
    public Disk watch(Disk data) throws IOException {
        return watch(data, data);
    }

    /** @param checked the view of {@code data} through which the noted bytes are read, which may be gigabytes */
    public Disk watch(Disk data, Disk checked) throws IOException {
        boot = hash(mounted.after(RunEvidence.read(checked, root).boot()));
        byte[] slots = disk.exists(path) ? disk.read(path) : new byte[0];
        for (int at = 0; at < slots.length; at += SLOT_BYTES) {
            Matcher note = NOTE.matcher(
                    new String(slots, at, Math.min(SLOT_BYTES, slots.length - at), StandardCharsets.US_ASCII));
            if (note.lookingAt() && note.group(1).equals(boot)) {
                Path segment = root.resolve(note.group(4));
                if (!isOnDevice(checked, segment, Long.parseLong(note.group(2)), Long.parseLong(note.group(3)))) {
                    LOG.warn(
                            "the last run failed to sync {}: recovering the logs as after a restart of the machine",
                            segment);
                    data.delete(root.resolve(RunEvidence.FILE));
                }
            }
        }
        try {
            Disk.File created = disk.create(path);
            // It stays open: a sync that is to free a descriptor must not need one.
            synchronized (this) {
                close();
                open = created;
            }
        } catch (IOException e) {
            // A broker must start on a full disk, to delete records.
            LOG.warn(
                    "cannot create {} ({}): if the broker is killed right after a failed sync, only the logs show it",
                    path,
                    e.toString());
        }
        return new NotingDisk(data, this);
    }

    /**
     * True if the device has whole batches from {@code from} up to at least {@code to}, or if the segment was deleted.
     */
    private static boolean isOnDevice(Disk data, Path segment, long from, long to) throws IOException {
        try (Disk.File file = data.openPastCache(segment)) {
            if (file.size() < to) {
                return false;
            }
            BatchScanner scanner = new BatchScanner(file, from, file.size(), BatchScanner.BULK, true);
            while (scanner.next() != null) {
                // The scanner verifies each batch.
            }
            // A kill may cut a write short. Recovery notices that by itself.
            return scanner.damage() == null || scanner.damage().startsWith("partial");
        } catch (NoSuchFileException e) {
            return true;
        } catch (UnreadableException e) {
            return false;
        }
    }

    /**
     * Blocking: syncs a segment, whose bytes below the batch at {@code from} are synced already. Any thread may call
     * this.
     */
    void sync(Supplier<Path> segment, Disk.File file, long from) throws IOException {
        String note = boot + " " + from + " " + file.size() + " " + root.relativize(segment.get());
        int slot = take();
        write(slot, note);
        try {
            file.sync();
        } catch (LostWritesException e) {
            // The slot stays taken. Records that were appended during the sync may be lost, too.
            write(slot, boot + " " + from + " " + FAILED + " " + root.relativize(segment.get()));
            throw e;
        } catch (IOException e) {
            erase(slot);
            throw e;
        }
        erase(slot);
    }

    private synchronized int take() {
        int slot = taken.nextClearBit(0);
        taken.set(slot);
        return slot;
    }

    private synchronized void erase(int slot) {
        write(slot, "");
        taken.clear(slot);
    }

    private synchronized void write(int slot, String note) {
        ByteBuffer line = ByteBuffer.wrap((note + "\n").getBytes(StandardCharsets.US_ASCII));
        try {
            if (open == null) {
                open = disk.open(path);
            }
            open.write(new ByteBuffer[] {line}, (long) slot * SLOT_BYTES);
        } catch (IOException e) {
            // On a full disk the sync is still needed, and on a broken one it reports the fault itself.
            LOG.debug("cannot write to {}", path, e);
            close();
        }
    }

    /** Closes the file. A later sync opens it again. */
    @Override
    public synchronized void close() {
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close {}", path, e);
        }
        open = null;
    }
}
