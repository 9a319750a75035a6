package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the page cache and the device agree about the unsynced end of a log, before recovery reads it (B28).
 *
 * <p>Linux keeps the pages of a failed write in the cache and marks them clean. They read well, and no later sync
 * writes them. The last run may not have learned of the failure, so this check relies on no note of it. It compares the
 * cache with the device, writes what differs again, and has the log truncated where that does not help. All methods
 * block.
 */
final class DeviceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceCheck.class);
    private static final int SECTOR = 512;
    /** More zeros in a row than a batch header has. A block that was never written reads as zeros. */
    private static final int HOLE = 32;
    /** The base offset and the length with which a batch begins. They are never all zeros. */
    private static final int PREFIX = 12;

    private static final int NOWHERE = -1;

    private final Disk disk;
    private final Segment segment;
    /** A batch begins here, and all bytes before it are synced. */
    private final int from;

    private final ByteBuffer cached;
    private final ByteBuffer stored;

    private DeviceCheck(Disk disk, Segment segment, int from) {
        this.disk = disk;
        this.segment = segment;
        this.from = from;
        this.cached = ByteBuffer.allocate(Math.min(BatchScanner.BULK, segment.size - from));
        this.stored = ByteBuffer.allocate(cached.capacity());
    }

    /** Returns false if writes are lost, so that the log must be recovered as after a loss of power. */
    static boolean run(PartitionId id, SegmentList segments, OffsetIndex index, LogRecovery.Known known)
            throws IOException {
        long synced = known.recoveryPoint();
        if (known.sameBoot()) {
            synced = Math.max(synced, lastFlush(id, segments.active(), index));
        }
        boolean whole = true;
        for (Segment segment : List.copyOf(segments.from(synced))) {
            int from = positionOf(id, segment, index, synced);
            if (from < segment.size) {
                DeviceCheck check = new DeviceCheck(segments.disk(), segment, from);
                whole &= check.restore() && !(known.sameBoot() && check.hasHole());
            }
        }
        return whole;
    }

    /**
     * Returns an offset that a flush has passed, or 0. It is often newer than the checkpoint: only a flush stores index
     * entries of the active segment, except for a roll, which also stores its summary.
     */
    private static long lastFlush(PartitionId id, Segment active, OffsetIndex index) throws IOException {
        return LogScan.storedSummary(id, active, index).isPresent()
                ? 0
                : index.floor(id, active.base(), Long.MAX_VALUE)
                        .map(IndexEntry::offset)
                        .orElse(0L);
    }

    /** Returns the position of the batch that contains {@code offset}, or of an earlier one. */
    private static int positionOf(PartitionId id, Segment segment, OffsetIndex index, long offset) throws IOException {
        int position = 0;
        // The segment opens its own file later, or the kernel would report a failure to it that was made good since.
        Segment view = segment.withIndex(List.of());
        try {
            Optional<IndexEntry> near = index.floor(id, segment.base(), offset);
            if (near.isPresent() && LogScan.pointsAtBatch(view, near.get(), false)) {
                position = near.get().position();
            }
            BatchScanner scanner = view.scanner(position, BatchScanner.NEAR, Long.MAX_VALUE);
            BatchHeader header = scanner.next();
            while (header != null && header.nextOffset() <= offset) {
                position = scanner.position();
                header = scanner.next();
            }
        } catch (UnreadableException e) {
            LOG.debug("{} is compared with the device from position {} on", segment.path(), position, e);
        } finally {
            view.release();
        }
        return position;
    }

    /** Returns false if bytes are lost. The segment then ends before them, and its file is still to be truncated. */
    private boolean restore() throws IOException {
        int missing = compare(true);
        if (missing == NOWHERE) {
            return true;
        }
        try {
            sync();
        } catch (LostWritesException e) {
            // This may be the report of the earlier failure, which no process has received yet.
            compare(true);
            sync();
        }
        int lost = compare(false);
        if (lost == NOWHERE) {
            LOG.warn("a write to {} had failed: wrote it again from the page cache", segment.path());
            return true;
        }
        LOG.warn("a write to {} has failed, and the disk lacks the records from position {} on", segment.path(), lost);
        segment.size = lost;
        return false;
    }

    /** Opens the file once more, because a failure of {@link Segment#sync} would be final. */
    private void sync() throws IOException {
        try (Disk.File file = disk.open(segment.path())) {
            file.sync();
        }
    }

    /** Returns the first position at which the device lacks what the cache has; {@link #NOWHERE} if there is none. */
    private int compare(boolean writeAgain) throws IOException {
        int first = NOWHERE;
        try (Disk.File cache = disk.open(segment.path());
                Disk.File device = disk.openPastCache(segment.path())) {
            for (int at = from; at < segment.size; at += cached.limit()) {
                int difference;
                try {
                    read(cache, cached, at, segment.size);
                    difference = differenceAt(device, at);
                } catch (UnreadableException e) {
                    // Some kernels fail every read of a block whose write has failed, once its page is evicted.
                    int unreadable = firstUnreadable(device, at);
                    // If not even the start of the file can be read, the disk is at fault, and may recover.
                    if (unreadable == NOWHERE || firstUnreadable(device, 0) == 0) {
                        throw e;
                    }
                    return first == NOWHERE ? unreadable : first;
                }
                if (difference != NOWHERE) {
                    first = first == NOWHERE ? difference : first;
                    if (writeAgain) {
                        cache.write(new ByteBuffer[] {cached.duplicate()}, at);
                    }
                }
            }
        }
        return first;
    }

    /** Compares {@link #cached}, which has the bytes from {@code at} on, with the device. */
    private int differenceAt(Disk.File device, int at) throws IOException {
        try {
            int difference = cached.mismatch(read(device, stored, at, segment.size));
            return difference < 0 ? NOWHERE : at + difference;
        } catch (UnreadableException e) {
            int unreadable = firstUnreadable(device, at);
            return unreadable == NOWHERE ? at : unreadable;
        }
    }

    /** Looks at one buffer's length from {@code start} on. */
    private int firstUnreadable(Disk.File device, int start) throws IOException {
        long end = Math.min(segment.size, (long) start + stored.capacity());
        for (long at = start; at < end; at = (at / SECTOR + 1) * SECTOR) {
            try {
                read(device, stored, (int) at, Math.min(end, (at / SECTOR + 1) * SECTOR));
            } catch (UnreadableException e) {
                return (int) at;
            }
        }
        return NOWHERE;
    }

    /**
     * True if a batch is damaged by a failed write whose pages have left the cache. Other damage is no reason to
     * truncate the log: it costs only its batch, and is repaired from another replica.
     */
    private boolean hasHole() throws IOException {
        BatchScanner scanner = segment.scanner(from, BatchScanner.BULK, 0);
        for (BatchHeader header = scanner.next(); header != null; header = scanner.next()) {
            // No checksum covers the base offset.
            if (header.baseOffset() == 0 && (segment.base() > 0 || scanner.batchPosition() > 0)) {
                return true;
            }
        }
        int zeros = 0;
        for (int at = scanner.position(); at < segment.size; at += cached.limit()) {
            read(segment.file(), cached, at, segment.size);
            for (int i = 0; i < cached.limit(); i++) {
                zeros = cached.get(i) == 0 ? zeros + 1 : 0;
                if (zeros == HOLE || (zeros == PREFIX && at + i + 1 == scanner.position() + PREFIX)) {
                    return true;
                }
            }
        }
        // The last byte of a batch is often zero. The last block of a file may be short.
        return zeros > 1;
    }

    private ByteBuffer read(Disk.File file, ByteBuffer buffer, int at, long end) throws IOException {
        if (file.read(buffer.clear().limit((int) Math.min(buffer.capacity(), end - at)), at) == 0) {
            throw new IOException(segment.path() + " has become shorter during its recovery");
        }
        return buffer.flip();
    }
}
