package io.tidemark.broker.api.records;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import java.nio.ByteBuffer;

/**
 * Checks the uncompressed or decompressed records of a batch without creating an object for any of them. Returns true
 * only for a batch that Kafka's validator would append unchanged (R5.20-R5.22). Every other batch is left to that
 * validator or to {@link StreamedBatch}, which find the error or correct the batch.
 */
final class PlainRecords {
    private static final int MAX_VARINT = 5;
    private static final int MAX_VARLONG = 10;

    private final ByteBuffer buffer;
    private final int end;
    private int at;

    private PlainRecords(ByteBuffer buffer, int at, int end) {
        this.buffer = buffer;
        this.at = at;
        this.end = end;
    }

    /**
     * @param records all records of a batch whose checksum matches, from position to limit
     * @param maxRecordBytes highest allowed length of a record
     * @param keyed true if every record must have a key
     * @param earliestMs lowest allowed timestamp of a record
     * @param latestMs highest allowed timestamp of a record
     */
    static boolean areSound(
            ByteBuffer records, BatchHeader header, int maxRecordBytes, boolean keyed, long earliestMs, long latestMs) {
        return isUsual(header)
                && new PlainRecords(records, records.position(), records.limit())
                        .walk(header, maxRecordBytes, keyed, earliestMs, latestMs);
    }

    /** False if the header alone shows that the batch needs a full validation. */
    static boolean isUsual(BatchHeader header) {
        return header.baseOffset() == 0
                && (header.attributes() & ~(BatchHeader.TRANSACTIONAL | RecordCursor.CODEC_BITS)) == 0
                && isConsistent(header)
                && header.baseTimestamp() >= 0
                && header.maxTimestamp() >= 0;
    }

    /** False if Kafka's validator refuses the header, before it reads any record. */
    static boolean isConsistent(BatchHeader header) {
        return header.count() > 0
                && header.lastOffsetDelta() == header.count() - 1
                && (!header.hasProducerId() || header.baseSequence() >= 0);
    }

    /** Like {@link #areSound}, for a batch from a log, to which no limits apply (M9). */
    static boolean areReadable(ByteBuffer records, BatchHeader header) {
        return new PlainRecords(records, records.position(), records.limit())
                .walk(header, Integer.MAX_VALUE, false, 0, Long.MAX_VALUE);
    }

    private boolean walk(BatchHeader header, int maxRecordBytes, boolean keyed, long earliestMs, long latestMs) {
        long max = -1;
        for (int i = 0; i < header.count(); i++) {
            long length = varint();
            int recordEnd = at + (int) length;
            // The shortest record has six bytes: attributes, two deltas, two lengths and the number of headers.
            if (length < 6 || length > maxRecordBytes || length > end - at) {
                return false;
            }
            at++;
            long timestamp = header.baseTimestamp() + varlong();
            if (timestamp < Math.max(0, earliestMs) || timestamp > latestMs) {
                return false;
            }
            max = Math.max(max, timestamp);
            if (varint() != i) {
                return false;
            }
            long key = varint();
            if (key < (keyed ? 0 : -1) || !skip(key) || !skip(varint()) || !headers()) {
                return false;
            }
            if (at != recordEnd) {
                return false;
            }
        }
        return at == end && max == header.maxTimestamp();
    }

    private boolean headers() {
        long count = varint();
        if (count < 0) {
            return false;
        }
        for (long i = 0; i < count; i++) {
            long key = varint();
            if (key < 0 || !skip(key) || !skip(varint())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Skips {@code length} bytes, none if it is -1. Returns false if it is below -1 or exceeds the remaining bytes.
     */
    private boolean skip(long length) {
        if (length < -1 || length > end - at) {
            return false;
        }
        at += (int) Math.max(0, length);
        return true;
    }

    /** Reads a number of up to 32 bits. Returns {@link Long#MIN_VALUE} if it is invalid or incomplete. */
    private long varint() {
        if (at < end) {
            // Almost all numbers have a single byte.
            int only = buffer.get(at);
            if (only >= 0) {
                at++;
                return only >>> 1 ^ -(only & 1);
            }
        }
        long value = unsigned(MAX_VARINT);
        long number = value >>> 1 ^ -(value & 1);
        return value < 0 || value > 0xffff_ffffL ? Long.MIN_VALUE : number;
    }

    /**
     * Reads a number of up to 64 bits. An incomplete one yields a timestamp out of bounds, or moves past the end of the
     * record.
     */
    private long varlong() {
        long value = unsigned(MAX_VARLONG);
        return value >>> 1 ^ -(value & 1);
    }

    private long unsigned(int maxBytes) {
        long value = 0;
        for (int i = 0; i < maxBytes && at < end; i++) {
            byte next = buffer.get(at++);
            value |= (long) (next & 0x7f) << 7 * i;
            if (next >= 0) {
                return value;
            }
        }
        // The result is out of every range, and no byte is left to read.
        at = end + 1;
        return -1;
    }
}
