package io.tidemark.broker.storage.journal;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of a journal in the order of their use. The journal's thread calls {@link #next} and {@link #leave}. One other
 * thread at a time calls {@link #keep}, which makes, frees and deletes files, so that no frame waits for that.
 *
 * <pre>
 *   | left, and needed until their logs are flushed | current | free |
 *     `-- once the state no longer needs it, a file is the last free one, or is deleted if it has old records
 * </pre>
 */
final class JournalFiles {
    private static final Logger LOG = LoggerFactory.getLogger(JournalFiles.class);

    /** The journal grows while it has fewer free files. */
    private static final int SPARE_FILES = 2;

    /** A small journal gets smaller files, because it needs several to go on while the oldest is freed. */
    private static final int LEAST_FILES = 4;

    private static final int LEAST_BLOCKS = 8;

    /** The journal takes at most this part of its disk. */
    private static final int PART_OF_DISK = 20;

    private static final int ZEROS_BYTES = 256 << 10;

    private final Disk disk;
    private final Path root;
    private final long id;
    private final JournalSettings settings;
    private final JournalHome home;

    /** Guarded by this, like {@link #left} and {@link #hasCurrent}. */
    private final List<JournalFile> files = new ArrayList<>();

    private int left;
    private boolean hasCurrent;

    /** The size of each file; 0 until the first is made. */
    private volatile int fileBytes;

    private volatile boolean hasRoom;

    /** The following fields belong to {@link #keep}. */
    private long firstFrame;

    private int nextNumber;
    private boolean announced;
    private long growsFromMs = Long.MIN_VALUE;
    private ByteBuffer zeros;

    JournalFiles(Disk disk, Path root, long id, JournalSettings settings, JournalHome home) {
        this.disk = disk;
        this.root = root;
        this.id = id;
        this.settings = settings;
        this.home = home;
    }

    /** Deletes the files of an earlier journal. */
    static void delete(Disk disk, Path root) throws IOException {
        if (disk.exists(root.resolve(JournalState.FOLDER))) {
            // First, or the rest of the journal would look damaged after a crash.
            disk.delete(JournalState.pathIn(root));
            disk.syncDirectory(root.resolve(JournalState.FOLDER));
            disk.delete(root.resolve(JournalState.FOLDER));
            disk.syncDirectory(root);
        }
    }

    int fileBytes() {
        return fileBytes;
    }

    /** True if a file takes frames, or is free. */
    boolean hasRoom() {
        return hasRoom;
    }

    synchronized long bytes() {
        return (long) files.size() * fileBytes;
    }

    /** Returns the bytes of the files that are not free. */
    synchronized long usedBytes() {
        return (long) firstFree() * fileBytes;
    }

    /** Returns the first free file, which becomes the current one; null if there is none. */
    synchronized JournalFile next(long nowMs) {
        if (!hasRoom) {
            return null;
        }
        hasCurrent = true;
        files.get(left).begin(nowMs);
        return files.get(left);
    }

    /** Ends the use of the current file, whose last frame has returned. */
    synchronized void leave(long nextFrame) {
        files.get(left++).nextFrame = nextFrame;
        hasCurrent = false;
        hasRoom = left < files.size();
    }

    /** Call this only while neither thread works. */
    synchronized boolean isNeeded() {
        return files.stream().anyMatch(JournalFile::isNeeded);
    }

    private int firstFree() {
        return left + (hasCurrent ? 1 : 0);
    }

    /** Blocking: takes one step, and returns true if another may be due. */
    boolean keep(long nowMs) throws IOException {
        askForFlushes(nowMs);
        return free(nowMs) || grow(nowMs);
    }

    private synchronized List<JournalFile> leftFiles() {
        return List.copyOf(files.subList(0, left));
    }

    /** Hurries the logs of the files that fill the journal beyond its half, or that are overdue. */
    private void askForFlushes(long nowMs) {
        long usedBytes = usedBytes();
        for (JournalFile file : leftFiles()) {
            if (!file.asked && (usedBytes > mostBytes() / 2 || file.usedForMs(nowMs) >= oldMs())) {
                file.askForFlushes();
            }
            usedBytes -= fileBytes;
        }
    }

    /** J6: a file is reused or deleted only when the state no longer needs it. Returns true if there was one. */
    private boolean free(long nowMs) throws IOException {
        List<JournalFile> done =
                leftFiles().stream().takeWhile(file -> !file.isNeeded()).toList();
        List<JournalFile> reused =
                done.stream().filter(file -> !isUnwanted(file, nowMs)).toList();
        List<JournalFile> deleted = new ArrayList<>(done);
        deleted.removeAll(reused);
        deleted.addAll(takeUnwantedFree(nowMs));
        if (done.isEmpty() && deleted.isEmpty()) {
            return false;
        }
        firstFrame = done.isEmpty() ? firstFrame : done.getLast().nextFrame;
        store(done.size(), reused);
        for (JournalFile file : deleted) {
            disk.delete(JournalState.pathOf(root, file.number));
        }
        return true;
    }

    /** J9: deleted records must not stay in the part of a file that later frames have not overwritten. */
    private boolean isUnwanted(JournalFile file, long nowMs) {
        return file.dirtyForMs(nowMs) >= oldMs() || home.spareBytes() < 0;
    }

    private long oldMs() {
        return 2 * settings.checkpoint().fileMs();
    }

    private synchronized List<JournalFile> takeUnwantedFree(long nowMs) {
        List<JournalFile> free = files.subList(firstFree(), files.size());
        List<JournalFile> unwanted =
                free.stream().filter(file -> isUnwanted(file, nowMs)).toList();
        free.removeAll(unwanted);
        hasRoom = left < files.size();
        return unwanted;
    }

    /** Stores the order without its first files and with further free ones, and then lets the journal's thread use it. */
    private void store(int dropped, List<JournalFile> added) throws IOException {
        List<Integer> order;
        synchronized (this) {
            order = Stream.concat(files.stream().skip(dropped), added.stream())
                    .map(file -> file.number)
                    .toList();
        }
        new JournalState(id, settings.sizes().block(), fileBytes, firstFrame, order).write(disk, root);
        if (!announced) {
            home.beforeFirstFrame();
            announced = true;
        }
        synchronized (this) {
            files.subList(0, dropped).clear();
            left -= dropped;
            files.addAll(added);
            hasRoom = left < files.size();
        }
    }

    private long mostBytes() {
        long total = home.totalBytes();
        return total <= 0 ? settings.bytes() : Math.min(settings.bytes(), total / PART_OF_DISK);
    }

    /** Adds a free file if one is needed and the disk has room for it. Returns true if it has. */
    private boolean grow(long nowMs) throws IOException {
        int block = settings.sizes().block();
        int size = fileBytes > 0
                ? fileBytes
                : (int) Math.min(settings.sizes().file(), mostBytes() / LEAST_FILES / block * block);
        if (size < LEAST_BLOCKS * block
                || bytes() - usedBytes() >= (long) SPARE_FILES * size
                || bytes() + size > mostBytes()
                || home.spareBytes() < (long) (SPARE_FILES + 1) * size
                || nowMs < growsFromMs) {
            return false;
        }
        JournalFile file = new JournalFile(nextNumber++);
        Path path = JournalState.pathOf(root, file.number);
        try {
            create(path, size);
        } catch (IOException e) {
            // The logs sync their own segments then, and those syncs show whether the disk has failed.
            LOG.warn("cannot create {}, so the journal does not grow for now: {}", path, e.toString());
            growsFromMs = nowMs + settings.checkpoint().ms();
            disk.delete(path);
            return false;
        }
        fileBytes = size;
        store(0, List.of(file));
        return true;
    }

    /** Fills the file with zeros. A frame then changes no metadata, so its sync needs no commit of the file system. */
    private void create(Path path, int size) throws IOException {
        int block = settings.sizes().block();
        if (zeros == null) {
            zeros = Journal.aligned(Math.min(size, ZEROS_BYTES), block);
        }
        disk.createDirectory(path.getParent());
        try (Disk.File file = disk.create(path)) {
            file.write(new ByteBuffer[] {zeros.clear().limit(block)}, 0);
        }
        try (Disk.File file = disk.openForBlocks(path)) {
            for (int at = 0; at < size; at += zeros.limit()) {
                file.write(new ByteBuffer[] {zeros.clear().limit(Math.min(zeros.capacity(), size - at))}, at);
            }
            file.sync();
        }
        // First, or a loss of power could keep a state that names the file, and lose the file's name.
        disk.syncDirectory(path.getParent());
    }
}
