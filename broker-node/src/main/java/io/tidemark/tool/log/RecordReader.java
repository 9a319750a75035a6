package io.tidemark.tool.log;

import io.tidemark.broker.storage.log.BatchCursor;
import io.tidemark.broker.storage.log.BatchCursor.Batch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * A cursor over the records in one replica's files, transaction markers included. It hides the batch boundaries, so
 * that {@link RecordComparison} can compare replicas that were compacted differently.
 */
final class RecordReader {
    /** The offset behind the last record. */
    static final long END = Long.MAX_VALUE;

    private static final int LOG_APPEND_TIME = 0x08;

    /** A record as a reader gets it; {@code checksum} covers key, value and headers. */
    record Content(int epoch, boolean marker, long timestamp, int bytes, int checksum) {}

    private final BatchCursor batches;
    private final RecordCursor records = new RecordCursor();
    private final long from;
    private BatchHeader header;

    /** False for a batch that is too large to unpack. Compaction leaves it alone, so it counts as one record. */
    private boolean unpacked;

    private long offset;

    /** Null until it is asked for, because the cursor passes on a large record only once. */
    private Content content;

    /** Moves to the first record at or above {@code from}. */
    RecordReader(PartitionFiles files, long from) throws IOException {
        this.batches = files.batches(from);
        this.from = from;
        next();
    }

    /** Moves to the next record, or to {@link #END}. */
    void next() throws IOException {
        content = null;
        while (true) {
            while (unpacked && records.next()) {
                offset = records.offset();
                if (offset >= from) {
                    return;
                }
            }
            Batch batch = batches.next();
            if (batch == null) {
                offset = END;
                return;
            }
            header = batch.header();
            unpacked = records.open(header, batches.bytes(batch), 0);
            if (!unpacked) {
                offset = header.lastOffset();
                return;
            }
        }
    }

    long offset() {
        return offset;
    }

    BatchHeader batch() {
        return header;
    }

    Content content() throws IOException {
        content = content == null ? read() : content;
        return content;
    }

    private Content read() throws IOException {
        if (!unpacked) {
            return new Content(header.leaderEpoch(), false, header.maxTimestamp(), header.sizeInBytes(), header.crc());
        }
        CRC32C checksum = new CRC32C();
        records.writeContentTo(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
        return new Content(
                header.leaderEpoch(),
                header.isControl(),
                (header.attributes() & LOG_APPEND_TIME) == 0 ? records.timestamp() : header.maxTimestamp(),
                records.contentLength(),
                (int) checksum.getValue());
    }

    boolean isTombstoneOrMarker() {
        return unpacked && (header.isControl() || records.isTombstone());
    }

    /** False for the records that no later one replaces, and that replace no others. */
    boolean compactable() {
        return unpacked && !header.isControl();
    }

    /** Returns the key of a compactable record, valid until the next move; null if it has none. */
    ByteBuffer key() {
        return records.keyLength() < 0 ? null : ByteBuffer.wrap(records.bytes(), records.keyAt(), records.keyLength());
    }
}
