package io.tidemark.broker.storage.log;

import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Reads the records of one batch in constant memory, checks their structure, and can copy them. Kafka's readers create
 * objects for each record and header, with which one batch of a legal size can fill the heap. Each record takes one call
 * of {@link #begin}, and then one of {@link #finish}. Both throw InvalidRecordException if it is malformed.
 */
public final class RecordScanner implements Closeable {
    private static final int LOG_APPEND_TIME = 0x08;
    private static final int MAX_VARLONG = 10;

    private final BatchHeader header;
    private final InputStream in;
    private final byte[] scratch = new byte[4 << 10];

    /** Receives every byte that is read; null while nothing is copied. */
    private DataOutputStream copy;

    /** The unread bytes of the current record. */
    private int left;

    private int begun;
    private int recordBytes;
    private long timestampDelta;
    private int offsetDelta;
    private int keyLength;

    /** @param batch has the batch at its position, which stays unchanged */
    public RecordScanner(BatchHeader header, ByteBuffer batch, BufferSupplier buffers) {
        ByteBuffer body = batch.slice(batch.position() + BatchHeader.SIZE, header.sizeInBytes() - BatchHeader.SIZE);
        this.header = header;
        this.in = header.count() == 0
                ? InputStream.nullInputStream()
                : RecordCursor.codec(header.attributes()).wrapForInput(body, header.magic(), buffers);
    }

    /** Reads the fields before the key of the next record. Returns false behind the last record. */
    public boolean begin() {
        copy = null;
        try {
            if (begun++ == header.count()) {
                require(in.read() < 0, "more records than it announces");
                return false;
            }
            left = RecordCursor.MAX_VARINT;
            recordBytes = varint();
            left = recordBytes;
            next(); // The attributes of a record have no meaning.
            timestampDelta = RecordCursor.signed(unsigned(MAX_VARLONG));
            offsetDelta = varint();
            return true;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    public int recordBytes() {
        return recordBytes;
    }

    /** Returns the timestamp that a consumer sees, ms. */
    public long timestamp() {
        return (header.attributes() & LOG_APPEND_TIME) != 0
                ? header.maxTimestamp()
                : header.baseTimestamp() + timestampDelta;
    }

    public long offset() {
        return header.baseOffset() + offsetDelta;
    }

    /** Begins a copy of the current record, whose index becomes its offset delta; {@link #finish} adds the content. */
    public void copyTo(DataOutputStream out) throws IOException {
        long timestamp = timestamp() - header.baseTimestamp();
        int offset = begun - 1;
        ByteUtils.writeVarint(1 + ByteUtils.sizeOfVarlong(timestamp) + ByteUtils.sizeOfVarint(offset) + left, out);
        out.write(0);
        ByteUtils.writeVarlong(timestamp, out);
        ByteUtils.writeVarint(offset, out);
        copy = out;
    }

    /** Reads the key, the value and the headers. Returns true if the record has a key. */
    public boolean finish() {
        try {
            keyLength = field();
            field();
            int headers = varint();
            require(headers >= 0, "a negative number of headers");
            for (int i = 0; i < headers; i++) {
                require(field() >= 0, "a header without a key");
                field();
            }
            require(left == 0, "bytes after the headers of a record");
            return keyLength >= 0;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Valid after {@link #finish}; negative if the record has no key. */
    public int keyLength() {
        return keyLength;
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Reads a length and as many bytes. Returns the length, which is negative for a null. */
    private int field() throws IOException {
        int length = varint();
        require(length <= left, "a field that exceeds its record");
        for (int end = left - Math.max(0, length); left > end; ) {
            int read = in.read(scratch, 0, Math.min(left - end, scratch.length));
            require(read > 0, "a record that is cut short");
            if (copy != null) {
                copy.write(scratch, 0, read);
            }
            left -= read;
        }
        return length;
    }

    private int varint() throws IOException {
        return (int) RecordCursor.signed(unsigned(RecordCursor.MAX_VARINT) & RecordCursor.INT_BITS);
    }

    private long unsigned(int maxBytes) throws IOException {
        long value = 0;
        for (int i = 0; ; i++) {
            require(i < maxBytes, "a number that is too long");
            int next = next();
            value |= (next & 0x7fL) << (7 * i);
            if (next < 0x80) {
                return value;
            }
        }
    }

    private int next() throws IOException {
        require(left > 0, "a field that exceeds its record");
        int next = in.read();
        require(next >= 0, "a record that is cut short");
        if (copy != null) {
            copy.write(next);
        }
        left--;
        return next;
    }

    /** The batch is in memory, so the failure is that of a codec, and must not count as a failure of a disk. */
    static InvalidRecordException unreadable(IOException cause) {
        return new InvalidRecordException("the compressed records cannot be read: " + cause.getMessage(), cause);
    }

    private static void require(boolean sound, String fault) {
        if (!sound) {
            throw new InvalidRecordException("the batch has " + fault);
        }
    }
}
