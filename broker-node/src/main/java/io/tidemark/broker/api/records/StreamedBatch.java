package io.tidemark.broker.api.records;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.RecordScanner;
import io.tidemark.broker.storage.log.TopicSettings;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ProduceResponse.RecordError;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/**
 * Validates a batch by the rules of Kafka's validator, but as a stream. That validator keeps objects for each record,
 * header and error, so that one compressed batch of a legal size could fill the heap. The caller has checked the header
 * and the decompressed size.
 */
final class StreamedBatch {
    private final TopicPartition name;
    private final MemoryRecords records;
    private final MutableRecordBatch batch;
    private final BatchHeader header;
    private final TopicSettings settings;
    private final long nowMs;
    private final List<RecordError> errors = new ArrayList<>();
    private boolean invalidTimestamp;

    StreamedBatch(TopicPartition name, MemoryRecords records, BatchHeader header, TopicSettings settings, long nowMs) {
        this.name = name;
        this.records = records;
        this.batch = records.batchIterator().next();
        this.header = header;
        this.settings = settings;
        this.nowMs = nowMs;
    }

    /** Returns the batch as it is stored, except for its base offset and leader epoch. */
    ByteBuffer validated(Compression target) throws IOException {
        TimestampType type = settings.logAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
        if (target.type() == batch.compressionType()) {
            batch.setMaxTimestamp(type, read(null));
            return records.buffer();
        }
        if (header.hasProducerId() && header.producerEpoch() == RecordBatch.NO_PRODUCER_EPOCH) {
            throw invalid("a producer id without an epoch");
        }
        Packed packed = new Packed();
        long maxTimestamp;
        try (var out = new DataOutputStream(target.wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V2))) {
            maxTimestamp = read(out);
        }
        ProducedBatch.checkStoredSize(name, packed.position() + packed.dropped, settings);
        ByteBuffer stored = packed.buffer().flip();
        DefaultRecordBatch.writeHeader(
                stored,
                0,
                header.lastOffsetDelta(),
                stored.limit(),
                RecordBatch.MAGIC_VALUE_V2,
                target.type(),
                type,
                header.baseTimestamp(),
                maxTimestamp,
                header.producerId(),
                header.producerEpoch(),
                header.baseSequence(),
                header.isTransactional(),
                /* isControlBatch= */ false,
                /* isDeleteHorizonSet= */ false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                header.count());
        return stored.rewind();
    }

    /** Checks all records, and copies them to {@code out} unless it is null. Returns the timestamp of the batch. */
    private long read(DataOutputStream out) throws IOException {
        boolean compressed = batch.isCompressed();
        boolean stamped = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        boolean numbered = header.baseOffset() == 0;
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        try (RecordScanner stream = new RecordScanner(header, records.buffer(), ProducedBatch.BUFFERS.get())) {
            for (int i = 0; stream.begin(); i++) {
                if (compressed && stream.recordBytes() > settings.maxUnpackedBytes()) {
                    throw invalid("a record of " + stream.recordBytes()
                            + " bytes, but max.decompressed.message.bytes is " + settings.maxUnpackedBytes());
                }
                long timestamp = stream.timestamp();
                if (out != null) {
                    stream.copyTo(out);
                }
                numbered &= stream.offset() == i;
                check(i, stream.finish(), timestamp, stamped);
                if (stream.keyLength() > RecordCursor.LONGEST_KEY) {
                    throw invalid("a key of " + stream.keyLength() + " bytes, but a key has at most "
                            + RecordCursor.LONGEST_KEY);
                }
                maxTimestamp = Math.max(maxTimestamp, timestamp);
            }
        }
        if (!errors.isEmpty()) {
            throw new RecordValidationException(
                    invalidTimestamp
                            ? new InvalidTimestampException("A batch for " + name + " has invalid timestamps")
                            : invalid("records without a key, but the topic is compacted"),
                    errors);
        }
        if (compressed && out == null && !numbered) {
            throw invalid("offsets that do not count up from 0");
        }
        return settings.logAppendTime() ? nowMs : maxTimestamp;
    }

    /** @param stamped true if the client has marked the batch with LogAppendTime */
    private void check(int index, boolean keyed, long timestamp, boolean stamped) {
        boolean listed = errors.size() < ProduceAnswer.MOST_RECORD_ERRORS;
        if (!keyed && settings.compacted()) {
            ValidationCounts.OF_PROCESS.recordNoKeyCompactedTopic();
            if (listed) {
                errors.add(new RecordError(index, "The compacted topic " + name.topic() + " needs a key"));
            }
            return;
        }
        long age = nowMs - timestamp;
        boolean limited = !settings.logAppendTime() && timestamp != RecordBatch.NO_TIMESTAMP;
        if (limited ? age > settings.timestampBeforeMaxMs() || -age > settings.timestampAfterMaxMs() : stamped) {
            invalidTimestamp = true;
            if (listed) {
                errors.add(new RecordError(
                        index,
                        limited
                                ? "The timestamp " + timestamp + " is further from " + nowMs
                                        + " than message.timestamp." + (age > 0 ? "before" : "after") + ".max.ms allows"
                                : "Only a broker may set LogAppendTime"));
            }
        }
    }

    private InvalidRecordException invalid(String what) {
        return new InvalidRecordException("A batch for " + name + " has " + what);
    }

    /** Holds the batch in the topic's compression. Bytes above max.message.bytes are only counted. */
    private final class Packed extends ByteBufferOutputStream {
        private long dropped;

        Packed() {
            super(header.sizeInBytes());
            position(BatchHeader.SIZE);
        }

        @Override
        public void write(int value) {
            if (keeps(1)) {
                super.write(value);
            }
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            if (keeps(length)) {
                super.write(bytes, from, length);
            }
        }

        private boolean keeps(int length) {
            if (dropped > 0 || length > settings.log().maxMessageBytes() - position()) {
                dropped += length;
            }
            return dropped == 0;
        }
    }
}
