package io.tidemark.broker.storage.log;

import io.tidemark.model.Check;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Walks over the records of one batch after the other, without an object for each record. A batch that unpacks to more
 * than the window is unpacked record by record, so that its size does not decide the memory. Not thread-safe.
 */
public final class RecordCursor {
    public static final int CODEC_BITS = 0x07;

    /** The five bytes of a varint have room for further bits, which Kafka's readers drop. */
    static final long INT_BITS = 0xffff_ffffL;

    /** The longest key in a compressed batch, bytes. Compaction needs a key in one piece. */
    public static final int LONGEST_KEY = 32 << 20;

    static final int MAX_VARINT = 5;

    /** The most bytes that are unpacked at once, apart from a longer key. */
    private static final int WINDOW = 8 << 20;

    private final BufferSupplier buffers = BufferSupplier.create();
    private byte[] unpacked = new byte[0];
    private BatchHeader header;
    private ByteBuffer packed;
    private boolean streamed;

    /** Null unless the batch is streamed. */
    private UnpackingStream stream;

    /** The bytes of the current record that are still in the stream. */
    private int unread;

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
     * batch is compressed and has a longer key than {@link #LONGEST_KEY}, or unpacks to more than 2 GiB.
     */
    public boolean open(BatchHeader batch, ByteBuffer buffer, int batchAt) throws IOException {
        header = batch;
        streamed = false;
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
        packed = ByteBuffer.wrap(bytes, first, limit - first).slice();
        try (InputStream in = unpacking()) {
            int length = in.readNBytes(unpacked, 0, unpacked.length);
            while (length == unpacked.length && length < WINDOW) {
                unpacked = Arrays.copyOf(unpacked, Math.max(4096, 2 * length));
                length += in.readNBytes(unpacked, length, unpacked.length - length);
            }
            bytes = unpacked;
            first = 0;
            limit = length;
            streamed = length == unpacked.length;
        }
        return !streamed || canBeStreamed();
    }

    private InputStream unpacking() {
        return codec(header.attributes()).wrapForInput(packed.duplicate(), header.magic(), buffers);
    }

    /** Reads the batch once, so that no caller has to give up in the middle of it. */
    private boolean canBeStreamed() {
        rewind();
        for (long total = 0; nextToItsKey(); ) {
            total += end;
            if (keyLength > LONGEST_KEY || total > Integer.MAX_VALUE) {
                return false;
            }
        }
        return true;
    }

    /** Moves before the first record again. */
    public void rewind() {
        end = first;
        offset = header.baseOffset() - 1;
        if (stream != null) {
            stream.close();
        }
        stream = streamed ? new UnpackingStream(unpacking()) : null;
        unread = 0;
    }

    /** Moves to the next record; returns false behind the last one. */
    public boolean next() {
        if (!nextToItsKey()) {
            return false;
        }
        at += Math.max(0, keyLength);
        hold(at + MAX_VARINT);
        valueLength = varint();
        valueAt = at;
        return true;
    }

    private boolean nextToItsKey() {
        if (streamed) {
            stream.copy(unread, OutputStream.nullOutputStream());
            unread = 0;
            end = 0;
            limit = stream.readVarint(bytes);
        }
        if (end == limit) {
            return false;
        }
        start = end;
        at = end;
        int length = varint();
        Check.that(
                length > 0 && length <= (streamed ? Integer.MAX_VALUE : limit) - at,
                "a record lies inside its batch",
                length,
                header.baseOffset());
        end = at + length;
        unread = streamed ? length : 0;
        hold(WINDOW);
        // The attributes of a record have no meaning.
        at++;
        timestamp = header.baseTimestamp() + varlong();
        long delta = varint();
        // A client can write any deltas. Only those that compaction has written can be trusted.
        offset = header.isThinned() ? header.baseOffset() + delta : offset + 1;
        contentAt = at;
        keyLength = varint();
        keyAt = at;
        return true;
    }

    /** Unpacks the record up to that index, or to its end. */
    private void hold(int index) {
        int more = Math.min(unread, index - limit);
        if (more > 0) {
            bytes = limit + more > bytes.length ? Arrays.copyOf(bytes, limit + more) : bytes;
            stream.read(bytes, limit, more);
            limit += more;
            unread -= more;
        }
    }

    /** Lets {@link #bytes} have the whole record, however large it is. */
    public void holdWhole() {
        hold(end);
    }

    /** Writes key, value and headers in constant memory. A caller may do so once for a record. */
    public void writeContentTo(OutputStream out) throws IOException {
        out.write(bytes, contentAt, end - unread - contentAt);
        if (unread > 0) {
            stream.copy(unread, out);
            unread = 0;
        }
    }

    /** Returns the codec of a batch that is unpacked record by record, and 0 for any other. */
    public int streamedCodec() {
        return streamed ? header.attributes() & CODEC_BITS : 0;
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

    /** The array to which the indexes refer. Of a record that is larger than the window, it may lack the value's end. */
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
        holdWhole();
        at = valueAt + Math.max(0, valueLength);
        return varint();
    }

    /** Returns a copy of the whole record, with its length. */
    public ByteBuffer copy() {
        holdWhole();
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
