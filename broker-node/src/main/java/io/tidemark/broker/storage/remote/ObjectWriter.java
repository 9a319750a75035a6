package io.tidemark.broker.storage.remote;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.Check;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Builds one object on the heap, from batches that the caller has checked. Not thread-safe. */
public final class ObjectWriter {
    /** A finished object: its entry for the manifest, and the content of its file. */
    public record Written(RemoteObject object, Footer footer, ByteBuffer content) {}

    private final RemoteSizes sizes;
    private final long first;
    private final List<Footer.Block> blocks = new ArrayList<>();
    private ByteBuffer content;
    private long end;
    private long firstTimestamp = -1;

    private long blockFirst;
    private int blockPosition;
    private long blockTimestamp = -1;
    private long arrivedMs = -1;

    /** @param expectedBytes the size of the batches that wait; a wrong value only costs memory or a copy */
    public ObjectWriter(RemoteSizes sizes, long first, long expectedBytes) {
        this(sizes, first, expectedBytes, ByteBuffer::allocate);
    }

    /** @param buffers returns a heap buffer with a given capacity */
    public ObjectWriter(RemoteSizes sizes, long first, long expectedBytes, IntFunction<ByteBuffer> buffers) {
        this.sizes = sizes;
        this.first = first;
        this.end = first;
        this.blockFirst = first;
        this.content = buffers.apply(withUsualFooter((int) Math.min(expectedBytes, sizes.objectBytes())));
    }

    private static int withUsualFooter(int batchBytes) {
        return batchBytes + 256 + batchBytes / 1024;
    }

    public long first() {
        return first;
    }

    /** The offset at which the next batch must begin. */
    public long end() {
        return end;
    }

    /** The size of the batches so far. */
    public int bytes() {
        return content.position();
    }

    /** True if a batch of this size belongs into this object. The first one always does. */
    public boolean fits(int batchBytes) {
        return bytes() == 0 || batchBytes <= sizes.objectBytes() - bytes();
    }

    /** Copies the batch that {@code source} has at the index {@code at}. */
    public void append(ByteBuffer source, int at) {
        BatchHeader batch = BatchHeader.read(source, at);
        Check.that(batch.baseOffset() == end, "an object has every offset once", batch.baseOffset(), end);
        if (batch.sizeInBytes() > sizes.blockBytes() - (bytes() - blockPosition)) {
            endBlock();
        }
        put(source.slice(at, batch.sizeInBytes()));
        end = batch.nextOffset();
        blockTimestamp = Math.max(blockTimestamp, batch.newestRecordMs());
        firstTimestamp = firstTimestamp < 0 ? blockTimestamp : firstTimestamp;
    }

    /** Frees the memory that was meant for further batches. */
    public void trim() {
        int needed = withUsualFooter(bytes());
        if (needed < content.capacity()) {
            content = ByteBuffer.allocate(needed).put(content.flip());
        }
    }

    /** Notes that records of this object arrived as late as this (G2.20); -1 notes nothing. */
    public ObjectWriter arrivedAt(long wallMs) {
        arrivedMs = Math.max(arrivedMs, wallMs);
        return this;
    }

    /**
     * Ends an object that has at least one batch.
     *
     * @param aborted the aborted transactions that begin below {@link #end} and end at or above {@link #first}
     * @param undatedMs the time from which the age counts if no record has a timestamp (G2.1)
     */
    public Written finish(RemoteName name, List<AbortedTransaction> aborted, long undatedMs) {
        endBlock();
        int batchBytes = bytes();
        Footer footer = new Footer(List.copyOf(blocks), List.copyOf(aborted));
        put(footer.write(name));
        long newest = blocks.stream().mapToLong(TierSpan::maxTimestamp).max().orElse(-1);
        RemoteObject object = new RemoteObject(
                name,
                first,
                end,
                firstTimestamp,
                newest,
                RemoteObject.agesFromMs(newest, newest < 0 ? Math.max(arrivedMs, undatedMs) : arrivedMs),
                batchBytes,
                bytes() - batchBytes);
        return new Written(object, footer, content.slice(0, bytes()));
    }

    private void endBlock() {
        int length = bytes() - blockPosition;
        if (length > 0) {
            int crc = Footer.Block.checksum(content.slice(blockPosition, length));
            blocks.add(new Footer.Block(blockFirst, end, blockTimestamp, blockPosition, length, crc));
            blockFirst = end;
            blockPosition = bytes();
            blockTimestamp = -1;
        }
    }

    private void put(ByteBuffer more) {
        if (more.remaining() > content.remaining()) {
            int spare = Math.min(bytes(), sizes.objectBytes() / 8);
            content = ByteBuffer.allocate(bytes() + more.remaining() + spare).put(content.flip());
        }
        content.put(more);
    }
}
