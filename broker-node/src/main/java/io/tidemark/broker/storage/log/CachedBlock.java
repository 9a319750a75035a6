package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.io.ReadOnlyFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/** Holds batches from the store (H16) or the journal in memory, and reads them like a segment. Any thread may use it. */
public final class CachedBlock extends ReadOnlyFile {
    private final Segment segment;
    private final long end;

    /** Null after {@link #vacate}. It is read under the lock only, because another block then gets the memory. */
    private ByteBuffer batches;

    /** @param batches have the offsets from {@code first} to {@code end}, exclusive, and begin at position 0 */
    public CachedBlock(long first, long end, ByteBuffer batches) {
        this(Path.of("store"), first, end, batches);
    }

    /** @param source names the batches in messages */
    CachedBlock(Path source, long first, long end, ByteBuffer batches) {
        this.end = end;
        this.batches = batches;
        this.segment = new Segment(this, source, first, batches.limit());
    }

    Segment segment() {
        return segment;
    }

    /** See {@link SegmentLog#read}; the offset lies in this block. */
    public ReadResult read(long offset, long bound, int maxBytes, boolean atLeastOneBatch, boolean skipEmpty)
            throws IOException {
        BatchRegion region = BatchRegion.findInChecked(
                segment.path(),
                this,
                segment.base(),
                new BatchRegion.Query(segment.size, end, offset, bound, maxBytes, atLeastOneBatch, skipEmpty));
        return LogReader.slice(segment, region, true);
    }

    /** See {@link TimestampLookup#inBatches}. It unpacks batches, which is no work for a partition loop. */
    public Optional<TimestampLookup.Found> find(long timestamp, long from, boolean largest) throws IOException {
        return TimestampLookup.inBatches(copy(), timestamp, from, largest);
    }

    /** Returns the header of the batch with that offset, which lies in this block. */
    public BatchHeader headerAt(long offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BatchHeader.SIZE);
        for (int position = 0; ; ) {
            read(bytes.clear(), position);
            BatchHeader header = BatchHeader.read(bytes, 0);
            if (header.nextOffset() > offset) {
                return header;
            }
            position += header.sizeInBytes();
        }
    }

    /** True while a reader has a slice of this block. */
    public boolean inUse() {
        return segment.hasReaders();
    }

    /** A search takes long, and must not keep the lock from a partition loop. */
    private ByteBuffer copy() throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(segment.size);
        read(copy, 0);
        return copy.flip();
    }

    @Override
    public synchronized int read(ByteBuffer target, long position) throws IOException {
        if (batches == null) {
            throw new LogChangedException(segment.path());
        }
        int length = (int) Math.min(target.remaining(), size() - position);
        target.put(batches.slice((int) position, length));
        return length;
    }

    @Override
    public long size() {
        return segment.size;
    }

    /** Gives up the memory, and returns it. A slice that is still unsent then fails, as after a truncation. */
    public synchronized ByteBuffer vacate() {
        ByteBuffer memory = batches;
        batches = null;
        return memory;
    }

    @Override
    public void close() {
        vacate();
    }
}
