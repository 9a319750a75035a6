package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads the batches of a sealed segment whole and in order, and verifies offsets, leader epoch and checksum of each. All
 * methods block; one thread at a time.
 */
public final class BatchReader implements CurrentBatch, AutoCloseable {
    private final SealedSegment sealed;
    private final EpochHistory epochs;
    private final Disk.File file;
    private final boolean pastCache;
    private ByteBuffer buffer;

    /** The position in the file of the buffer's first byte. */
    private int bufferStart;

    private int position;
    private int at;
    private long nextOffset;

    BatchReader(SealedSegment sealed, EpochHistory epochs, boolean pastCache) throws IOException {
        this.sealed = sealed;
        this.epochs = epochs;
        this.nextOffset = sealed.base();
        this.buffer =
                ByteBuffer.allocate(Math.min(BatchScanner.BULK, sealed.size())).limit(0);
        sealed.retain();
        this.pastCache = pastCache;
        try {
            this.file = new PatientFile(pastCache ? sealed.segment.pastCache() : sealed.segment.file());
        } catch (IOException e) {
            sealed.segment.release();
            throw e;
        }
    }

    /** Returns the next batch, or null behind the last. Throws DamagedLogException if it is not what it must be. */
    public BatchHeader next() throws IOException {
        if (position == sealed.size() && nextOffset == sealed.end()) {
            return null;
        }
        load(BatchHeader.SIZE);
        BatchHeader header = BatchHeader.read(buffer, at);

        if (!header.isPlausible()
                || header.baseOffset() != nextOffset
                || header.nextOffset() > sealed.end()
                || !header.agreesWith(epochs)) {
            throw damaged("a wrong header");
        }
        // A damaged length must not decide how much memory is allocated.
        if (header.sizeInBytes() > buffer.capacity()
                && new BatchScanner(file, position, sealed.size(), BatchScanner.BULK, true).next() == null) {
            throw damaged("a wrong length or checksum");
        }
        load(header.sizeInBytes());
        if (!BatchHeader.checksumMatches(buffer, at, header.sizeInBytes())) {
            throw damaged("a wrong checksum");
        }
        position += header.sizeInBytes();
        nextOffset = header.nextOffset();
        return header;
    }

    @Override
    public ByteBuffer bytes() {
        return buffer;
    }

    @Override
    public int at() {
        return at;
    }

    /** The offset behind the last batch that was read without damage. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Continues with the batch that has this offset, at this position of the file. */
    public void moveTo(long offset, int newPosition) {
        nextOffset = offset;
        position = newPosition;
        bufferStart = newPosition;
        buffer.limit(0);
    }

    /** Copies the bytes of a gap as they are, from the position {@code from} on. */
    public void copyDamage(Gap gap, int from, NewSegment target) throws IOException {
        target.appendDamage(file, from, gap);
    }

    private void load(int length) throws IOException {
        if (length > buffer.limit() - (position - bufferStart)) {
            buffer = length > buffer.capacity() ? ByteBuffer.allocate(length) : buffer.clear();
            bufferStart = position;
            file.read(buffer.limit(Math.min(buffer.capacity(), sealed.size() - position)), position);
            if (buffer.flip().limit() < length) {
                throw damaged("too few bytes");
            }
        }
        at = position - bufferStart;
    }

    private DamagedLogException damaged(String what) {
        return new DamagedLogException(sealed.segment.path(), "the batch at offset " + nextOffset + " has " + what);
    }

    @Override
    public void close() throws IOException {
        try {
            if (pastCache) {
                file.close();
            }
        } finally {
            sealed.segment.release();
        }
    }
}
