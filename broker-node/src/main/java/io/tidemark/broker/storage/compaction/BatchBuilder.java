package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.model.Check;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Builds one batch after the other from records of other batches, with their offsets and timestamps. Not thread-safe. */
public final class BatchBuilder {
    /** Length, attributes, timestamp and offset take at most this many bytes before the content of a record. */
    static final int RECORD_OVERHEAD = 5 + 1 + 10 + 5;

    static final int LOG_APPEND_TIME = 0x08;

    /** The records of a streamed batch are compressed whenever they take this many bytes. */
    private static final int MOST_PLAIN = 1 << 20;

    private ByteBuffer buffer = ByteBuffer.allocate(1024);

    /** The compressed records that precede those of the buffer, and the codec that writes them; null if there are none. */
    private ByteBufferOutputStream packed;

    private OutputStream packing;
    private long base;
    private long baseTimestamp;
    private long maxTimestamp;
    private int count;
    private boolean hasHorizon;

    BatchBuilder() {}

    /** G1.24: returns the part of a batch from {@code offset} on, as a batch of its own. Any thread may call this. */
    public static ByteBuffer rest(ByteBuffer batch, long offset) throws IOException {
        return part(batch, offset, BatchHeader.read(batch, batch.position()).nextOffset());
    }

    /** Returns a batch without records for the offsets up to {@code end}, exclusive. Any thread may call this. */
    public static ByteBuffer empty(long offset, long end, int epoch) throws IOException {
        BatchBuilder builder = new BatchBuilder();
        builder.begin(offset);
        return builder.build(end, epoch, 0);
    }

    /** Like {@link #empty}, with as many batches as the range needs: one spans less than 2^31 offsets (M12). */
    public static ByteBuffer fillers(long offset, long end, int epoch) throws IOException {
        ByteBuffer all =
                ByteBuffer.allocate(Math.toIntExact(((end - offset - 1) / Integer.MAX_VALUE + 1) * BatchHeader.SIZE));
        for (long from = offset; from < end; from += Integer.MAX_VALUE) {
            all.put(empty(from, Math.min(end, from + Integer.MAX_VALUE), epoch));
        }
        return all.flip();
    }

    /** Like {@link #rest}, but the part ends at {@code end}, exclusive (G3.5). */
    public static ByteBuffer part(ByteBuffer batch, long offset, long end) throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate());
        BatchHeader header = BatchHeader.read(copy, 0);
        RecordCursor record = new RecordCursor();
        Check.that(record.open(header, copy, 0), "a batch that compaction has split can be unpacked");
        BatchBuilder builder = new BatchBuilder();
        builder.begin(offset);
        builder.horizonOf(header);
        while (record.next()) {
            if (record.offset() >= offset && record.offset() < end) {
                builder.add(record);
            }
        }
        return builder.buildAs(header, end);
    }

    void begin(long baseOffset) {
        base = baseOffset;
        baseTimestamp = -1;
        maxTimestamp = -1;
        count = 0;
        hasHorizon = false;
        Utils.closeQuietly(packing, "the codec of an unfinished batch");
        packing = null;
        buffer.clear().position(BatchHeader.SIZE);
    }

    /** G1.11: sets the horizon, before the first record. It takes the place of the base timestamp. */
    void horizon(long ms) {
        hasHorizon = true;
        baseTimestamp = ms;
    }

    void horizonOf(BatchHeader original) {
        if (original.hasHorizon()) {
            horizon(original.baseTimestamp());
        }
    }

    long base() {
        return base;
    }

    int count() {
        return count;
    }

    /** The bytes of the batch so far, before compression. */
    int size() {
        return buffer.position();
    }

    void add(RecordCursor record) throws IOException {
        if (count++ == 0 && !hasHorizon) {
            baseTimestamp = record.timestamp();
        }
        maxTimestamp = Math.max(maxTimestamp, record.timestamp());
        boolean large = record.streamedCodec() != 0 && record.contentLength() > MOST_PLAIN - size();
        int needed = RECORD_OVERHEAD + (large ? 0 : record.contentLength());
        if (buffer.remaining() < needed) {
            buffer = ByteBuffer.allocate(2 * buffer.position() + needed).put(buffer.flip());
        }
        long timeDelta = record.timestamp() - baseTimestamp;
        int offsetDelta = Math.toIntExact(record.offset() - base);
        ByteUtils.writeVarint(
                1 + ByteUtils.sizeOfVarlong(timeDelta) + ByteUtils.sizeOfVarint(offsetDelta) + record.contentLength(),
                buffer);
        buffer.put((byte) 0);
        ByteUtils.writeVarlong(timeDelta, buffer);
        ByteUtils.writeVarint(offsetDelta, buffer);
        if (large) {
            pack(record.streamedCodec());
            record.writeContentTo(packing);
        } else {
            buffer.put(record.bytes(), record.contentAt(), record.contentLength());
        }
    }

    /** Returns a batch without a producer that ends at {@code end}, exclusive. It is valid until {@link #begin}. */
    ByteBuffer build(long end, int epoch, int codec) throws IOException {
        return build(
                end, epoch, codec, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
    }

    /** Returns a batch with the last offset, the producer and the attributes of the original. */
    ByteBuffer buildAs(BatchHeader original) throws IOException {
        return buildAs(original, original.nextOffset());
    }

    private ByteBuffer buildAs(BatchHeader original, long end) throws IOException {
        // The producer of an empty batch expires by this timestamp.
        if (count == 0 || (original.attributes() & LOG_APPEND_TIME) != 0) {
            maxTimestamp = original.maxTimestamp();
        }
        return build(
                end,
                original.leaderEpoch(),
                original.attributes() & ~BatchHeader.HORIZON | (hasHorizon ? BatchHeader.HORIZON : 0),
                original.producerId(),
                original.producerEpoch(),
                original.hasProducerId() && !original.isControl()
                        ? original.sequenceAt(base)
                        : original.baseSequence());
    }

    private ByteBuffer build(long end, int epoch, int wanted, long producerId, short producerEpoch, int sequence)
            throws IOException {
        short attributes = (short) (count == 0 ? wanted & ~RecordCursor.CODEC_BITS : wanted);
        ByteBuffer batch = ((attributes & RecordCursor.CODEC_BITS) == 0 ? buffer : packed(attributes)).flip();
        new BatchHeader(
                        base,
                        batch.limit(),
                        epoch,
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        attributes,
                        Math.toIntExact(end - 1 - base),
                        baseTimestamp,
                        maxTimestamp,
                        producerId,
                        producerEpoch,
                        sequence,
                        count)
                .seal(batch);
        return batch;
    }

    private ByteBuffer packed(int attributes) throws IOException {
        pack(attributes);
        packing.close();
        packing = null;
        return packed.buffer();
    }

    /** Moves the records of the buffer to the codec. */
    private void pack(int attributes) throws IOException {
        if (packing == null) {
            packed = new ByteBufferOutputStream(size());
            packed.position(BatchHeader.SIZE);
            packing = RecordCursor.codec(attributes).wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V2);
        }
        packing.write(buffer.array(), BatchHeader.SIZE, size() - BatchHeader.SIZE);
        buffer.position(BatchHeader.SIZE);
    }
}
