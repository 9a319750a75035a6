package io.tidemark.broker.net.mirror;

import io.tidemark.broker.storage.log.InflationGuard;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.Utils;

/**
 * Converts batches that Kafka stored in the formats from before 0.11, and still serves, because a log here holds only
 * format 2 (M14). Each becomes one batch with the same offsets, records and codec. It has no leader epoch yet.
 */
final class OldFormats {
    private static final long MOST_UNPACKED_BYTES = 64 << 20;

    private OldFormats() {}

    /** True if one of the fetched batches has an old format. */
    static boolean occurIn(ByteBuffer records) {
        long at = records.position();
        while (at + Records.MAGIC_OFFSET < records.limit()) {
            if (records.get((int) at + Records.MAGIC_OFFSET) < RecordBatch.MAGIC_VALUE_V2) {
                return true;
            }
            at += Records.LOG_OVERHEAD + Integer.toUnsignedLong(records.getInt((int) at + Records.SIZE_OFFSET));
        }
        return false;
    }

    /**
     * Returns the batches in format 2, up to the first that is cut off or damaged. Throws KafkaException if the very first
     * is, because a new checksum would hide that.
     */
    static ByteBuffer convert(ByteBuffer records) {
        ByteArrayOutputStream converted = new ByteArrayOutputStream(records.remaining());
        try {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(records.slice()).batches()) {
                converted.writeBytes(inFormat2(batch));
            }
        } catch (KafkaException e) {
            if (converted.size() == 0) {
                throw e;
            }
        }
        if (converted.size() == 0) {
            throw new KafkaException("it is cut off");
        }
        return ByteBuffer.wrap(converted.toByteArray());
    }

    private static byte[] inFormat2(RecordBatch batch) {
        ByteBuffer room = ByteBuffer.allocate(batch.sizeInBytes());
        if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
            batch.writeTo(room);
            return room.array();
        }
        batch.ensureValid();
        if (batch.isCompressed()
                && !InflationGuard.fitsInOldFormat(
                        ((Record) batch).value(), batch.compressionType(), batch.magic(), MOST_UNPACKED_BYTES)) {
            throw new KafkaException("it decompresses to more than " + MOST_UNPACKED_BYTES + " bytes");
        }
        boolean appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                room,
                RecordBatch.MAGIC_VALUE_V2,
                Compression.of(batch.compressionType()).build(),
                appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                batch.baseOffset(),
                appendTime ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP)) {
            for (Record record : batch) {
                builder.append(record);
            }
            return Utils.toArray(builder.build().buffer());
        }
    }
}
