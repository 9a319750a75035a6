package io.tidemark.broker.storage.remote;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.CurrentBatch;
import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Walks over the batches of one object. It does no I/O: the caller loads each range that it {@link #needs}. One thread at
 * a time.
 */
public final class ObjectCursor implements CurrentBatch {
    private static final int BLOCKS_PER_GET = 8;

    /** A range of bytes in a file. */
    public record Range(RemoteName file, int position, int length) {}

    private final RemoteObject object;
    private Footer footer;
    private ByteBuffer loaded = ByteBuffer.allocate(0);
    private int loadedFrom;
    private int position;
    private int at;
    private long nextOffset;

    public ObjectCursor(RemoteObject object) {
        this.object = object;
        rewind();
    }

    /** Goes back to the first batch. */
    public void rewind() {
        position = 0;
        nextOffset = object.first();
    }

    /** Returns the range that {@link #give} must bring before {@link #next} is called; null if there is none. */
    public Range needs() {
        if (footer == null) {
            return new Range(object.name(), object.bytes(), object.footerBytes());
        }
        if (position == object.bytes() || loadedFrom <= position && position < loadedFrom + loaded.limit()) {
            return null;
        }
        return new Range(
                object.name(),
                position,
                nextBlocks().stream().mapToInt(Footer.Block::bytes).sum());
    }

    private List<Footer.Block> nextBlocks() {
        int first = TierSpan.indexFrom(footer.blocks(), nextOffset);
        return footer.blocks().subList(first, Math.min(footer.blocks().size(), first + BLOCKS_PER_GET));
    }

    /** Takes the needed range. If the bytes are damaged, it throws and needs the same range again. */
    public void give(ByteBuffer range) throws IOException {
        if (footer == null) {
            footer = Footer.read(object, range);
            return;
        }
        if (range.remaining() != needs().length) {
            throw new DamagedFileException(object.name(), "it is too short");
        }
        ByteBuffer content = range.slice();
        for (Footer.Block block : nextBlocks()) {
            block.check(object.name(), content.slice(block.position() - position, block.bytes()));
        }
        loaded = content;
        loadedFrom = position;
    }

    /** Returns the next batch, or null behind the last. */
    public BatchHeader next() {
        if (position == object.bytes()) {
            return null;
        }
        at = position - loadedFrom;
        BatchHeader batch = BatchHeader.read(loaded, at);
        Check.that(batch.isPlausible() && batch.baseOffset() == nextOffset, "an object has every offset once");
        position += batch.sizeInBytes();
        nextOffset = batch.nextOffset();
        return batch;
    }

    public Footer footer() {
        return footer;
    }

    @Override
    public ByteBuffer bytes() {
        return loaded;
    }

    @Override
    public int at() {
        return at;
    }
}
