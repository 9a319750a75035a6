package io.tidemark.broker.storage.log;

import io.tidemark.model.Check;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Walks over the records of one batch after the other, without an object for each record. Not thread-safe. */
public final class RecordCursor {
    public static final int CODEC_BITS = 0x07;

    /** The five bytes of a varint have room for further bits, which Kafka's readers drop. */
    static final long INT_BITS = 0xffff_ffffL;

    /** A batch that unpacks to more is not read, so that memory stays bounded. */
    private static final int MOST_UNPACKED = 32 << 20;

    private final BufferSupplier buffers = BufferSupplier.create();
    private byte[] unpacked = new byte[0];
    private BatchHeader header;
    private byte[] bytes;
    private int first;
    private int limit;
    private int at;
    private int start;
    private int end;
    private long offset;
    private long timestamp;
    private int contentAt;
    private int keyAt;
    private int keyLength;
    private int valueAt;
    private int valueLength;

    /**
     * Moves before the first record of the batch that a buffer on the heap has at {@code batchAt}. Returns false if the
     * records are too large to be unpacked.
     */
    public boolean open(BatchHeader batch, ByteBuffer buffer, int batchAt) throws IOException {
        header = batch;
        bytes = buffer.array();
        first = buffer.arrayOffset() + batchAt + BatchHeader.SIZE;
        limit = batch.count() == 0 ? first : first + batch.sizeInBytes() - BatchHeader.SIZE;
        boolean readable = (batch.attributes() & CODEC_BITS) == 0 || batch.count() == 0 || unpack();
        rewind();
        return readable;
    }

    public static Compression codec(int attributes) {
        return Compression.of(CompressionType.forId(attributes & CODEC_BITS)).build();
    }

    private boolean unpack() throws IOException {
        ByteBuffer packed = ByteBuffer.wrap(bytes, first, limit - first).slice();
        try (InputStream in = codec(header.attributes()).wrapForInput(packed, header.magic(), buffers)) {
            int length = in.readNBytes(unpacked, 0, unpacked.length);
            while (length == unpacked.length) {
                if (length == MOST_UNPACKED) {
                    return false;
                }
                unpacked = Arrays.copyOf(unpacked, Math.max(4096, 2 * length));
                length += in.readNBytes(unpacked, length, unpacked.length - length);
            }
            bytes = unpacked;
            first = 0;
            limit = length;
            return true;
        }
    }

    /** Moves before the first record again. */
    public void rewind() {
        end = first;
        offset = header.baseOffset() - 1;
    }

    /** Moves to the next record; returns false behind the last one. */
    public boolean next() {
        if (end == limit) {
            return false;
        }
        start = end;
        at = end;
        int length = varint();
        Check.that(length > 0 && length <= limit - at, "a record lies inside its batch", length, header.baseOffset());
        end = at + length;
        // The attributes of a record have no meaning.
        at++;
        timestamp = header.baseTimestamp() + varlong();
        long delta = varint();
        // A client can write any deltas. Only those that compaction has written can be trusted.
        offset = header.isThinned() ? header.baseOffset() + delta : offset + 1;
        contentAt = at;
        keyLength = varint();
        keyAt = at;
        at += Math.max(0, keyLength);
        valueLength = varint();
        valueAt = at;
        return true;
    }

    private int varint() {
        return (int) signed(unsigned() & INT_BITS);
    }

    private long varlong() {
        return signed(unsigned());
    }

    static long signed(long zigzag) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long unsigned() {
        long value = 0;
        int shift = 0;
        byte next;
        do {
            next = bytes[at++];
            value |= (next & 0x7fL) << shift;
            shift += 7;
        } while (next < 0);
        return value;
    }

    public long offset() {
        return offset;
    }

    /** The timestamp that the producer gave, ms. */
    public long timestamp() {
        return timestamp;
    }

    /** True if the record has no value. */
    public boolean isTombstone() {
        return valueLength < 0;
    }

    /** The array to which the indexes refer. */
    public byte[] bytes() {
        return bytes;
    }

    public int keyAt() {
        return keyAt;
    }

    /** Negative if the record has no key. */
    public int keyLength() {
        return keyLength;
    }

    public int valueAt() {
        return valueAt;
    }

    /** Negative for a tombstone. */
    public int valueLength() {
        return valueLength;
    }

    public int headerCount() {
        at = valueAt + Math.max(0, valueLength);
        return varint();
    }

    /** Returns a copy of the whole record, with its length. */
    public ByteBuffer copy() {
        return ByteBuffer.wrap(Arrays.copyOfRange(bytes, start, end));
    }

    /** The index of key, value and headers, which are the same bytes in any batch. */
    public int contentAt() {
        return contentAt;
    }

    public int contentLength() {
        return end - contentAt;
    }
}
