package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.SegmentSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The segments of one log, ordered by base offset, and their directory. Never empty once the log is open. */
final class SegmentList {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentList.class);
    /** Ends the name of a segment file that retention has taken out of the log and that is about to be deleted. */
    private static final String DELETED = ".deleted";

    private final Disk disk;
    private final Path directory;
    /**
     * Concurrent, because a loop reads the size of a log for metrics while another thread rolls, cuts or deletes segments.
     */
    private final NavigableMap<Long, Segment> byBase;

    /** The last of {@link #byBase}, which every append and most reads need; null if there is none. */
    private volatile Segment active;

    /**
     * Segments that have left the log, and whose files still have their names; oldest first. Concurrent, because a flush
     * may begin during their deletion.
     */
    private final Queue<Segment> expired = new ConcurrentLinkedQueue<>();

    /** Segments that start below this offset have no memory index. */
    private long indexedFrom;

    /** True while the names of the log's directory and of its first segment may not be durable. */
    private volatile boolean directoryIsNews = true;

    /** How often the log has moved to another disk. */
    volatile int moves;
    /** How often sealed segments were replaced. */
    int replacements;

    /** The state at the first segment; null unless the log has a {@link RemoteBase}. */
    volatile LogBase base;

    final SegmentNote note;

    /** Guards {@code partition.metadata}, which the first flush and retention may write at the same time. */
    final Object metadataLock = new Object();

    SegmentList(Disk disk, Path directory) {
        this(disk, directory, new ConcurrentSkipListMap<>());
    }

    /** @param byBase an empty map for the segments; a test passes a map that counts how often they are looked up */
    SegmentList(Disk disk, Path directory, NavigableMap<Long, Segment> byBase) {
        this.disk = disk;
        this.directory = directory;
        this.byBase = byBase;
        this.note = new SegmentNote(disk, directory);
    }

    /**
     * Finishes the deletions and swaps that an earlier run has begun, and then finds the segments.
     *
     * @param names the content of the directory
     */
    static SegmentList recover(Disk disk, Path directory, List<String> names) throws IOException {
        for (String name : names) {
            if (name.endsWith(Segment.SUFFIX + DELETED)) {
                disk.delete(directory.resolve(name));
            }
        }
        SegmentList segments = new SegmentList(disk, directory);
        segments.note.find(names);
        String note = segments.note.bases().fileName();
        SegmentSwap.recover(
                disk,
                directory,
                names.stream()
                        .filter(name -> !name.equals(note)
                                && !StampNote.KIND.isNote(name)
                                && !Completeness.KIND.isNote(name)
                                && !SettlementFile.KIND.isNote(name))
                        .toList());
        segments.load(names.stream().anyMatch(SegmentSwap::isDecided) ? disk.list(directory) : names);
        return segments;
    }

    private void load(List<String> names) throws IOException {
        for (String name : names) {
            long offset = Segment.baseOf(name);
            if (offset >= 0) {
                add(new Segment(disk, directory, offset, Math.toIntExact(disk.size(directory.resolve(name)))));
            }
        }
        measure();
        indexedFrom = isEmpty() ? 0 : active().base();
    }

    /** Makes the note name the present segments. Returns true if an earlier note named others. */
    boolean noteAll() throws IOException {
        return note.set(first().base(), active().base());
    }

    /** Adds up the sizes of the segments. Called again after the size of a sealed segment has changed. */
    void measure() {
        long bytes = 0;
        for (Segment segment : byBase.values()) {
            segment.bytesBefore = bytes;
            bytes += segment.size;
        }
    }

    Disk disk() {
        return disk;
    }

    Path directory() {
        return directory;
    }

    boolean isEmpty() {
        return active == null;
    }

    Collection<Segment> all() {
        return byBase.values();
    }

    Collection<Segment> newestFirst() {
        return byBase.descendingMap().values();
    }

    /** The segment before the active one; null if there is none. */
    Segment newestSealed() {
        Map.Entry<Long, Segment> entry = byBase.lowerEntry(byBase.lastKey());
        return entry == null ? null : entry.getValue();
    }

    Segment first() {
        return byBase.firstEntry().getValue();
    }

    /** Returns a copy of the producers at the first segment, as far as they are known without the index. */
    ProducerStates firstProducers() {
        return base == null ? new ProducerStates() : base.producers();
    }

    Segment active() {
        return active;
    }

    void add(Segment segment) {
        byBase.put(segment.base(), segment);
        findActive();
    }

    private void findActive() {
        active = byBase.isEmpty() ? null : byBase.lastEntry().getValue();
    }

    /** The segment that contains {@code offset} or would contain it; the first segment if the offset is below it. */
    Segment holding(long offset) {
        Segment last = active;
        if (offset >= last.base()) {
            return last;
        }
        var entry = byBase.floorEntry(offset);
        return entry == null ? first() : entry.getValue();
    }

    /** The segment that contains {@code offset} and all later ones. */
    Collection<Segment> from(long offset) {
        return byBase.tailMap(holding(offset).base(), true).values();
    }

    /** The end offset of {@code segment}, exclusive. */
    long endOf(Segment segment, long logEnd) {
        Long next = segment == active ? null : byBase.higherKey(segment.base());
        return next == null ? logEnd : next;
    }

    /** The number of bytes between {@code position} in this segment and the end of the log. */
    long bytesBehind(Segment segment, int position) {
        Segment active = active();
        return active.bytesBefore + active.size - segment.bytesBefore - position;
    }

    /** The size of all segments together. May be called on any thread. */
    long sizeInBytes() {
        Map.Entry<Long, Segment> first = byBase.firstEntry();
        Map.Entry<Long, Segment> last = byBase.lastEntry();
        return first == null || last == null
                ? 0
                : last.getValue().bytesBefore + last.getValue().size - first.getValue().bytesBefore;
    }

    /**
     * Drops the memory indexes of segments that more than {@code hotBytes} follow. Looks at those only that it drops,
     * and at one more, so that a roll costs the same with any number of segments (G2.8).
     */
    void dropIndexes(long hotBytes) {
        Map.Entry<Long, Segment> oldest = byBase.ceilingEntry(indexedFrom);
        while (bytesBehind(oldest.getValue(), oldest.getValue().size) > hotBytes) {
            oldest.getValue().index = null;
            oldest = byBase.higherEntry(oldest.getKey());
        }
        indexedFrom = oldest.getKey();
    }

    /** Adds an empty segment. Its name is durable after the next sync of the directory. */
    Segment create(long base) throws IOException {
        if (byBase.isEmpty()) {
            directoryIsNews = true;
        } else if (directoryIsNews) {
            // Otherwise a power loss could delete the first segment and keep this one, as if the log began here.
            syncDirectory();
        }
        Segment segment = Segment.create(disk, directory, base);
        segment.bytesBefore = byBase.isEmpty() ? 0 : active().bytesBefore + active().size;
        add(segment);
        return segment;
    }

    /** Adds an empty file in the place of a lost segment, below the active one. */
    void addEmpty(long base) throws IOException {
        Segment segment = new Segment(disk, directory, base, 0);
        disk.create(segment.path()).close();
        segment.bytesBefore = byBase.higherEntry(base).getValue().bytesBefore;
        add(segment);
    }

    /**
     * Deletes the segments that start at or above {@code base}. The newest goes first, so that a crash leaves no gap.
     */
    void deleteFrom(long base) throws IOException {
        if (!isEmpty() && active().base() >= base) {
            Long kept = byBase.lowerKey(base);
            if (kept == null) {
                note.delete();
            } else {
                note.last(kept);
            }
            syncDirectory();
        }
        while (!byBase.isEmpty() && byBase.lastKey() >= base) {
            Segment segment = active();
            byBase.remove(segment.base());
            findActive();
            segment.leaveLog();
            disk.delete(segment.path());
        }
        // The segment that is the last one now gets a memory index again.
        indexedFrom = byBase.isEmpty() ? 0 : Math.min(indexedFrom, byBase.lastKey());
        syncDirectory();
    }

    /** Takes everything from this position of a segment on out of a tool's view. Changes no file. */
    void endAt(Segment last, int position) throws IOException {
        last.size = position;
        Map<Long, Segment> behind = byBase.tailMap(last.base(), position == 0);
        for (Segment segment : behind.values()) {
            segment.leaveLog();
        }
        behind.clear();
        findActive();
    }

    /** Takes the first segment out of the log. Its file stays until {@link #deleteExpired}. */
    void expireFirst() {
        expired.add(byBase.pollFirstEntry().getValue());
        findActive();
    }

    /**
     * Adds the expired segments that a power loss could bring back, and that may have offsets from {@code offset} on, to
     * {@code retained}. The caller releases them.
     */
    void retainExpired(long offset, List<Segment> retained) {
        if (offset < first().base()) {
            List<Segment> named = List.copyOf(expired);
            for (int i = 0; i < named.size(); i++) {
                Segment next = i + 1 < named.size() ? named.get(i + 1) : first();
                if (offset < next.base() && named.get(i).retain()) {
                    retained.add(named.get(i));
                }
            }
        }
    }

    /**
     * Deletes the expired segments and returns their base offsets. Each is gone durably before the next: a power loss can
     * undo changes of names that are not synced, and would leave a gap if it undid one but not the next. A file gets
     * another name, because deleting a large file takes long: {@code beside} does that once nobody reads it any more.
     */
    List<Long> deleteExpired(Executor beside) throws IOException {
        List<Long> bases = expired.stream().map(Segment::base).toList();
        if (!expired.isEmpty()) {
            note.first(first().base());
            // The names of the remaining segments may be new. A power loss could keep the deletions and lose those
            // names, and the empty log would begin at offset 0 again.
            syncDirectory();
        }
        while (!expired.isEmpty()) {
            Segment segment = expired.element();
            Path renamed = segment.path().resolveSibling(segment.path().getFileName() + DELETED);
            if (disk.exists(renamed)) {
                // The log was restarted at an offset that it had had before, and a reader still has the older file.
                disk.delete(renamed);
            }
            // For readers that have a reference and have not opened the file yet.
            segment.keepOpen();
            disk.rename(segment.path(), renamed);
            expired.remove().releaseThen(() -> deleteLater(renamed, beside));
        }
        return bases;
    }

    /** Puts the file that a swap has written in the place of its originals; {@code beside} releases them. */
    void replace(List<Segment> originals, SegmentSummary summary, List<Gap> gaps, Executor beside) {
        Segment segment = new Segment(disk, directory, originals.get(0).base(), summary.size());
        segment.maxTimestamp = summary.maxTimestamp();
        segment.agesFromMs = summary.agesFromMs();
        segment.gaps(gaps);
        replacements++;
        byBase.put(segment.base(), segment);
        originals.stream().skip(1).forEach(original -> byBase.remove(original.base()));
        findActive();
        measure();
        beside.execute(() -> {
            for (Segment original : originals) {
                try {
                    original.leaveLog();
                } catch (IOException e) {
                    LOG.warn("cannot close {}, which was replaced: {}", original.path(), e.toString());
                }
            }
        });
    }

    private void deleteLater(Path file, Executor beside) {
        try {
            beside.execute(() -> {
                try {
                    disk.delete(file);
                } catch (IOException e) {
                    LOG.warn(
                            "cannot delete {}, which the next start of this broker tries again: {}",
                            file,
                            e.toString());
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is deleted at the next start, because this broker shuts down", file);
        }
    }

    void syncDirectory() throws IOException {
        disk.syncDirectory(directory);
        if (directoryIsNews && directory.getParent() != null) {
            disk.syncDirectory(directory.getParent());
        }
        directoryIsNews = false;
    }

    void close() throws IOException {
        for (Segment segment : byBase.values()) {
            segment.leaveLog();
        }
        byBase.clear();
        findActive();
        while (!expired.isEmpty()) {
            expired.remove().leaveLog();
        }
    }
}
