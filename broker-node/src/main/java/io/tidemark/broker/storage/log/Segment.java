package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.LogChangedException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * One segment file of a log, named after its base offset. Its {@link ReopeningFile} is closed for good when the log
 * and all {@link FileSlice}s have released it, and stays readable until then even after retention or compaction.
 * The fields belong to the log's writer, except the file, the reference count and the known damage.
 */
public final class Segment {
    public static final String SUFFIX = ".log";

    private static final Pattern NAME = Pattern.compile("\\d{20}\\.log");

    private final Disk disk;
    private final Path path;
    private final long base;
    private final AtomicInteger references = new AtomicInteger(1);
    private final ReopeningFile file;

    /** Bytes written. */
    int size;
    /** Largest record timestamp, ms; -1 if there is none, or if it is unknown because the segment is cold. */
    long maxTimestamp = -1;
    /** Largest timestamp of the first batch that has one, ms; -1 if none. */
    long firstTimestamp = -1;
    /**
     * The time from which the age of a sealed segment counts, ms: its largest timestamp or, if its records have none,
     * the clock when it was found sealed (G2.1). -1 if unknown.
     */
    long agesFromMs = -1;
    /** Bytes of the log before this segment. Only the difference of two segments has a meaning. */
    long bytesBefore;
    /** Null if the segment is cold. */
    MemoryIndex index;

    /** The copies of the newest writes; null if the last write was not copied. */
    RecentWrites.Kept newest;
    /**
     * True if a reader has copied bytes since the last write, and so would gain from a copy of the next. Any thread sets it,
     * and a lost update costs only a read.
     */
    boolean copiedLately;

    /** True once the stored index may describe another file with the same base offset. */
    volatile boolean replaced;
    /** See {@code SegmentSummary.checkedMs}; -1 if only the index knows. */
    volatile long checkedMs = -1;

    /** Known damage, in order. */
    private volatile List<Gap> gaps = List.of();
    /** Runs when the last reference was released; null for nothing. */
    private volatile Runnable afterLast;

    Segment(Disk disk, Path directory, long base, int size) {
        this.disk = disk;
        this.base = base;
        this.path = directory.resolve(fileName(base));
        this.file = new ReopeningFile(disk, path);
        this.size = size;
    }

    /** Creates a segment that is on no disk. */
    Segment(Disk.File content, Path name, long base, int size) {
        this.disk = null;
        this.base = base;
        this.path = name;
        this.file = new ReopeningFile(content, name);
        this.size = size;
    }

    /** Creates an empty segment and replaces the file if there is one. */
    static Segment create(Disk disk, Path directory, long base) throws IOException {
        Segment segment = withoutFile(disk, directory, base);
        segment.createFile();
        return segment;
    }

    /** Returns an empty segment, which needs {@link #createFile} before its first write. */
    static Segment withoutFile(Disk disk, Path directory, long base) {
        Segment segment = new Segment(disk, directory, base, 0);
        segment.index = new MemoryIndex();
        return segment;
    }

    void createFile() throws IOException {
        file.create();
    }

    public static String fileName(long base) {
        String digits = Long.toString(base);
        return "0".repeat(20 - digits.length()) + digits + SUFFIX;
    }

    /** The base offset in the name of a segment file; -1 if the name is another one. */
    public static long baseOf(String fileName) {
        return NAME.matcher(fileName).matches() ? Long.parseLong(fileName.substring(0, 20)) : -1;
    }

    /** Returns a copy for the same file with its own index, for scans that must not change this segment. */
    Segment withIndex(List<IndexEntry> entries) {
        Segment copy = new Segment(disk, path.getParent(), base, size);
        copy.index = new MemoryIndex();
        copy.index.addStored(entries);
        copy.gaps = gaps;
        return copy;
    }

    long base() {
        return base;
    }

    Path path() {
        return path;
    }

    /** Blocking: the time at which the last record arrived here (G2.20), ms; Long.MAX_VALUE if the file is gone. */
    long arrivedMs() throws IOException {
        // A write that is only in memory has not dated the file yet.
        file.storeHeld();
        try {
            return disk.writtenMs(path);
        } catch (NoSuchFileException e) {
            return Long.MAX_VALUE;
        }
    }

    /** Blocking: changes {@link #arrivedMs}. */
    void arrivedAt(long wallMs) throws IOException {
        disk.setWrittenMs(path, wallMs);
    }

    /** Opens the file if necessary. The caller holds a reference. */
    ReopeningFile file() throws IOException {
        file.openOnce();
        return file;
    }

    /** Call this before the file loses its name, if its readers must not fail. The caller holds a reference. */
    void keepOpen() throws IOException {
        file.keepOpen();
    }

    /** See {@link ReopeningFile#held}. */
    HeldWrites held() {
        return file.held();
    }

    /** See {@link ReopeningFile#sync}. The caller holds a reference. */
    void sync() throws IOException {
        file.sync();
    }

    /** Opens the file once more, to read from the device. Throws LogChangedException if it has left the log. */
    Disk.File pastCache() throws IOException {
        file.storeHeld();
        try {
            Disk.File direct = disk.openPastCache(path);
            if (!replaced) {
                return direct;
            }
            direct.close();
            throw new LogChangedException(path);
        } catch (NoSuchFileException e) {
            throw new LogChangedException(path);
        }
    }

    /** May be called on any thread. */
    List<Gap> gaps() {
        return gaps;
    }

    void gaps(List<Gap> found) {
        gaps = List.copyOf(found);
    }

    /** Forgets damage at or behind {@code position}, where the file was cut. */
    void gapsEndBefore(int position) {
        if (!gaps.isEmpty()) {
            gaps = gaps.stream().filter(gap -> gap.start() < position).toList();
        }
    }

    /** The caller holds a reference. */
    BatchScanner scanner(int from, int readAhead, long checkedAbove) throws IOException {
        return new BatchScanner(file(), from, size, readAhead, checkedAbove, gaps);
    }

    /** Adds the batch at this position to the memory index and to the timestamps. */
    void indexBatch(BatchHeader header, int position, int memoryIndexBytes) {
        index.offer(header.baseOffset(), position, maxTimestamp, memoryIndexBytes);
        if (position == 0 || firstTimestamp < 0) {
            firstTimestamp = header.maxTimestamp();
        }
        maxTimestamp = Math.max(maxTimestamp, header.newestRecordMs());
    }

    boolean hasReaders() {
        return references.get() > 1;
    }

    /** Adds a reference. Returns false if the last one was released already. */
    boolean retain() {
        int now = references.get();
        while (now > 0) {
            if (references.compareAndSet(now, now + 1)) {
                return true;
            }
            now = references.get();
        }
        return false;
    }

    /** Called after its log has moved to another disk (D9). */
    void moved() {
        file.moved();
    }

    /** Releases the log's own reference. */
    void leaveLog() throws IOException {
        file.loseName();
        release();
    }

    void release() throws IOException {
        if (references.decrementAndGet() == 0) {
            file.close();
            if (afterLast != null) {
                afterLast.run();
            }
        }
    }

    /** Releases the log's reference. {@code last} runs when no reader has the file open any more. */
    void releaseThen(Runnable last) throws IOException {
        afterLast = last;
        leaveLog();
    }
}
