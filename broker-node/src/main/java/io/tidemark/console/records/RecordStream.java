package io.tidemark.console.records;

import com.google.common.base.Strings;
import com.google.common.io.ByteStreams;
import io.tidemark.common.schema.Decoded;
import io.tidemark.common.schema.Decoder;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Reads the records of one batch while it is unpacked, and tests them against a filter. Keeps only the beginning of each
 * field, so the memory does not depend on the lengths that the batch claims. Kafka's own reader would allocate those.
 */
final class RecordStream implements Closeable {
    static final int SHOWN_BYTES = 64 << 10;
    private static final int MOST_HEADERS = 100;

    /** One byte more than the decoder takes shows it that a field is too large. */
    private static final int DECODED_BYTES = Decoder.MOST_BYTES + 1;

    private static final Decoded NO_SCHEMA = new Decoded(null, null, null, null, null);

    /** The beginning of a field of that size, and the result of decoding the whole field. */
    record Bytes(byte[] head, int size, Decoded decoded) {
        static Decoded decoded(Bytes field) {
            return field == null ? NO_SCHEMA : field.decoded;
        }
    }

    record Header(Bytes name, Bytes value) {}

    /**
     * @param moreHeaders the number of headers that are left out
     * @param problem says why a part that the filter searches could not be decoded; else null
     */
    record Parsed(
            long offset,
            long timestampMs,
            boolean matches,
            Bytes key,
            Bytes value,
            List<Header> headers,
            int moreHeaders,
            int keptBytes,
            String problem) {
        boolean namesSchema() {
            return !Bytes.decoded(key).equals(NO_SCHEMA)
                    || !Bytes.decoded(value).equals(NO_SCHEMA);
        }
    }

    private final String topic;
    private final DefaultRecordBatch batch;
    private final InputStream in;
    private final Filter filter;
    /** The bytes to search for, one in each character; null if there are none. */
    private final String needle;

    private final Budget budget;
    private final Decoder decoder;
    private final int keptOfValue;
    private int read;

    // The unread bytes of the current record, and true once it is known to contain the needle.
    private int left;
    private boolean contained;

    RecordStream(
            String topic,
            DefaultRecordBatch batch,
            BufferSupplier buffers,
            Filter filter,
            Budget budget,
            Decoder decoder,
            int keptOfValue) {
        this.decoder = decoder;
        this.topic = topic;
        this.batch = batch;
        this.in = batch.recordInputStream(buffers);
        this.filter = filter;
        this.needle = filter.contains() == null ? null : new String(filter.contains(), StandardCharsets.ISO_8859_1);
        this.budget = budget;
        this.keptOfValue = keptOfValue;
    }

    /** Returns the next record at or behind that offset; null at the end of the batch. */
    Parsed next(long from) throws IOException {
        while (read < batch.countOrNull()) {
            left = Integer.MAX_VALUE;
            left = Math.toIntExact(number());
            budget.take(Math.max(0, left));
            bytes(1); // The attributes have no meaning.
            long timestampMs = batch.baseTimestamp() + number();
            long delta = number();
            // A client can write any deltas. Only those that compaction has written can be trusted.
            boolean thinned = batch.countOrNull() <= batch.lastOffset() - batch.baseOffset();
            long offset = batch.baseOffset() + (thinned ? delta : read);
            read++;
            Parsed parsed = offset < from
                    ? null
                    : content(
                            offset,
                            batch.timestampType() == TimestampType.LOG_APPEND_TIME
                                    ? batch.maxTimestamp()
                                    : timestampMs);
            in.skipNBytes(left);
            if (parsed != null) {
                return parsed;
            }
        }
        return null;
    }

    private Parsed content(long offset, long timestampMs) throws IOException {
        contained = needle == null;
        Bytes key = field(DECODED_BYTES);
        if (!is(key, filter.key()) && (key == null || !decoder.mayDecode(key.head()))) {
            return new Parsed(offset, timestampMs, false, null, null, List.of(), 0, 0, null);
        }
        Bytes value = field(Math.max(keptOfValue, DECODED_BYTES));
        List<Header> headers = new ArrayList<>();
        boolean hasHeader = filter.headerName() == null;
        int headerBytes = 0;
        long count = number();
        for (long i = 0; i < count; i++) {
            Header header = new Header(field(SHOWN_BYTES), field(SHOWN_BYTES));
            hasHeader |= is(header.name(), filter.headerName()) && is(header.value(), filter.headerValue());
            if (headers.size() < MOST_HEADERS && headerBytes < SHOWN_BYTES) {
                headers.add(header);
                headerBytes += kept(header.name()) + kept(header.value());
            }
        }
        key = decode(Decoder.Part.KEY, key, headers, SHOWN_BYTES);
        boolean wanted = hasHeader
                && (is(key, filter.key()) || filter.isKey(Bytes.decoded(key).json()));
        value = wanted ? decode(Decoder.Part.VALUE, value, headers, keptOfValue) : null;
        return new Parsed(
                offset,
                timestampMs,
                contained && wanted,
                key,
                value,
                headers,
                (int) count - headers.size(),
                kept(key) + kept(value) + headerBytes,
                hasHeader ? Bytes.decoded(wanted ? value : key).problem() : null);
    }

    /** Decodes a key or value, searches its JSON, and cuts its bytes. */
    private Bytes decode(Decoder.Part part, Bytes field, List<Header> headers, int kept) {
        if (field == null) {
            return null;
        }
        byte[] id = null;
        for (Header header : headers) {
            if (header.value() != null && is(header.name(), part.header.getBytes(StandardCharsets.UTF_8))) {
                id = header.value().head();
            }
        }
        Decoded decoded = Objects.requireNonNullElse(decoder.decode(part, topic, field.head(), id), NO_SCHEMA);
        if (decoded.json() != null) {
            budget.decoded(decoded.json().length());
            search("", decoded.json().getBytes(StandardCharsets.UTF_8));
        }
        return new Bytes(
                field.head().length > kept ? Arrays.copyOf(field.head(), kept) : field.head(), field.size(), decoded);
    }

    private static int kept(Bytes field) {
        return field == null
                ? 0
                : field.head().length
                        + Strings.nullToEmpty(field.decoded().json()).length();
    }

    private static boolean is(Bytes field, byte[] wanted) {
        return wanted == null || field != null && field.size() == wanted.length && Arrays.equals(field.head(), wanted);
    }

    private Bytes field(int kept) throws IOException {
        int size = Math.toIntExact(number());
        if (size < 0) {
            return null;
        }
        byte[] head = bytes(Math.min(size, kept));
        String tail = search("", head);
        for (int rest = size - head.length; rest > 0; rest -= SHOWN_BYTES) {
            tail = search(tail, bytes(Math.min(rest, SHOWN_BYTES)));
        }
        return new Bytes(head, size, NO_SCHEMA);
    }

    /** Returns the end of the bytes, in which a match may begin. One character stands for one byte. */
    private String search(String tail, byte[] more) {
        if (contained) {
            return "";
        }
        String text = tail + new String(more, StandardCharsets.ISO_8859_1);
        contained = text.contains(needle);
        return text.substring(Math.max(0, text.length() - needle.length()));
    }

    private byte[] bytes(int count) throws IOException {
        if (count > left) {
            throw new EOFException();
        }
        left -= count;
        byte[] bytes = new byte[count];
        ByteStreams.readFully(in, bytes);
        return bytes;
    }

    private long number() throws IOException {
        long zigzag = 0;
        for (int shift = 0; shift < Long.SIZE && left-- > 0; shift += 7) {
            int next = in.read();
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0 && next < 0x80) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
        throw new EOFException();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
