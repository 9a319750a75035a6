package io.tidemark.broker.health.lag;

import io.tidemark.broker.storage.log.BatchHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Finds the timestamp of one record of a batch, whose records may lie hours apart if they were replayed or copied. */
final class RecordTime {
    private static final long SAME_TIME_MS = 1_000;

    private RecordTime() {}

    /** True if the batch was filled within a moment, as by a usual producer, so that nobody needs to unpack it. */
    static boolean isInHeader(BatchHeader header) {
        return header.count() == 1
                || !header.hasHorizon() && header.maxTimestamp() - header.baseTimestamp() < SAME_TIME_MS;
    }

    /** Returns the timestamp of the first record at or behind the offset; the newest one if the batch is damaged. */
    static long at(long offset, BatchHeader header, ByteBuffer batch) {
        if (!BatchHeader.checksumMatches(batch, 0, header.sizeInBytes())) {
            return header.maxTimestamp();
        }
        try (CloseableIterator<Record> records = MemoryRecords.readableRecords(batch)
                .batches()
                .iterator()
                .next()
                .skipKeyValueIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                Record record = records.next();
                if (record.offset() >= offset) {
                    return record.timestamp();
                }
            }
            return header.maxTimestamp();
        } catch (KafkaException damaged) {
            return header.maxTimestamp();
        }
    }
}
