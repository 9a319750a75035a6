package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads the batch headers of one segment in order, starting at a batch boundary, and skips known damage. It stops at
 * the limit or at the first position without a valid batch; {@link #damage} then says what is wrong there.
 */
public final class BatchScanner {
    /** Bytes to read at a time in scans of most of a file. */
    public static final int BULK = 256 << 10;

    /** Bytes to read at a time in searches for a few batches. */
    static final int NEAR = 4096;

    private final Disk.File file;
    private long limit;
    /** Batches that end above this offset are read completely, to verify their checksums. */
    private final long checkedAbove;

    /** Known damage that is still ahead, in order. */
    private final Iterator<Gap> gaps;
    /** The next known damage, null if there is none. */
    private Gap ahead;

    /** The end offset of the last batch returned. */
    private long nextOffset;

    private final ByteBuffer buffer;
    private long bufferStart;
    private long position;
    private long batchPosition = -1;
    private String damage;

    /** The offset that the next batch must have; -1 for any. */
    private long expected = -1;

    /**
     * Scans the positions from {@code position} to {@code limit}, exclusive.
     *
     * @param checkSums true to read the batches completely and verify their checksums
     */
    public BatchScanner(Disk.File file, long position, long limit, int readAhead, boolean checkSums) {
        this(file, position, limit, readAhead, checkSums ? 0 : Long.MAX_VALUE);
    }

    /** @param checkedAbove batches that end above this offset are read completely, to verify their checksums */
    public BatchScanner(Disk.File file, long position, long limit, int readAhead, long checkedAbove) {
        this(file, position, limit, readAhead, checkedAbove, List.of());
    }

    /** @param known known damage of the segment, in order */
    public BatchScanner(Disk.File file, long position, long limit, int readAhead, long checkedAbove, List<Gap> known) {
        this(
                file,
                position,
                limit,
                ByteBuffer.allocate((int) Math.max(EndMarker.MOST_BYTES, Math.min(readAhead, limit - position))),
                checkedAbove,
                known);
    }

    /** @param buffer belongs to this scanner until its last call, and has room for a marker at least */
    BatchScanner(Disk.File file, long position, long limit, ByteBuffer buffer, long checkedAbove, List<Gap> known) {
        this.gaps = known.iterator();
        this.ahead = gaps.hasNext() ? gaps.next() : null;
        this.file = file;
        this.position = position;
        this.limit = limit;
        this.checkedAbove = checkedAbove;
        this.buffer = buffer.limit(0);
    }

    /** Reads nothing more at or after this position. A batch that crosses it ends the scan as a partial one. */
    void endAt(long end) {
        limit = Math.min(limit, end);
    }

    /** Takes a batch for damaged unless the offsets continue from {@code offset} on. No checksum covers them. */
    BatchScanner inOrderFrom(long offset) {
        expected = offset;
        return this;
    }

    /** Returns the next batch, or null at the limit or at new damage. */
    public BatchHeader next() throws IOException {
        while (ahead != null && ahead.start() <= position) {
            expected = expected < 0 ? -1 : Math.max(expected, ahead.offsets().to());
            position = Math.max(position, ahead.end());
            ahead = gaps.hasNext() ? gaps.next() : null;
        }
        if (damage != null || position >= limit) {
            return null;
        }
        if (limit - position < BatchHeader.SIZE || !load(position, BatchHeader.SIZE)) {
            return damaged("partial header");
        }
        BatchHeader header = BatchHeader.read(buffer, (int) (position - bufferStart));
        if (!header.isPlausible()) {
            return damaged("not a v2 batch");
        }
        if (limit - position < header.sizeInBytes()) {
            return damaged("partial batch");
        }
        if (header.nextOffset() > checkedAbove && checksum(header.sizeInBytes()) != header.crc()) {
            return damaged("wrong checksum");
        }
        if (expected >= 0) {
            if (header.baseOffset() != expected) {
                return damaged("wrong offset");
            }
            expected = header.nextOffset();
        }
        batchPosition = position;
        position += header.sizeInBytes();
        nextOffset = header.nextOffset();
        return header;
    }

    /** The marker of {@code last}, the last batch returned; null if it has none. */
    EndMarker marker(BatchHeader last) throws IOException {
        return last.isControl() && load(batchPosition, Math.min(last.sizeInBytes(), EndMarker.MOST_BYTES))
                ? EndMarker.of(last, buffer, (int) (batchPosition - bufferStart))
                : null;
    }

    /** The position of the last batch returned. */
    int batchPosition() {
        return (int) batchPosition;
    }

    /** The end of the last batch returned, where the next one starts. */
    int position() {
        return (int) position;
    }

    /** The damage that stopped the scan before its limit, or null. */
    public String damage() {
        return damage;
    }

    private BatchHeader damaged(String what) {
        damage = what + " at position " + position;
        return null;
    }

    private boolean load(long from, int bytes) throws IOException {
        if (from >= bufferStart && from + bytes <= bufferStart + buffer.limit()) {
            return true;
        }
        // If only some batches are verified, the scan skips the ones before them in small steps.
        boolean skipping = checkedAbove < Long.MAX_VALUE && nextOffset < checkedAbove;
        int ahead = skipping ? Math.min(NEAR, buffer.capacity()) : buffer.capacity();
        buffer.clear().limit((int) Math.min(Math.max(ahead, bytes), limit - from));
        file.read(buffer, from);
        buffer.flip();
        bufferStart = from;
        return buffer.limit() >= bytes;
    }

    private int checksum(int sizeInBytes) throws IOException {
        CRC32C crc = new CRC32C();
        long from = position + BatchHeader.CHECKED_FROM;
        long end = position + sizeInBytes;
        while (from < end) {
            if (!load(from, 1)) {
                return ~(int) crc.getValue();
            }
            int at = (int) (from - bufferStart);
            int length = (int) Math.min(end - from, buffer.limit() - at);
            crc.update(buffer.duplicate().limit(at + length).position(at));
            from += length;
        }
        return (int) crc.getValue();
    }
}
