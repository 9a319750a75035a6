package io.tidemark.broker.api.records;

import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.InflationGuard;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/**
 * The batch of one partition in a Produce request: a slice of the request's frame, whose outcome is a row of the
 * response.
 */
final class ProducedBatch implements ClientBatch {
    private static final int LENGTH_AT = 8;
    private static final int MAGIC_AT = 16;
    /** From this version of Produce on a batch may be compressed with zstd. */
    private static final short ZSTD_VERSION = 7;
    /** Only a compressed batch of tiny records can exceed this; Kafka's producer splits it when it gets the error. */
    private static final int MAX_RECORDS = 1_000_000;
    /** Limit of the decompressed records of a batch, unless the topic allows even larger batches. */
    static final long MAX_UNPACKED_BYTES = 64L << 20;

    // X22: the most that an event loop validates. The limit on decompressed bytes applies to what the structure of a
    // batch proves, which for gzip is a thousand times its size: a full batch of Kafka's default producer stays below.
    private static final int QUICK_RECORDS = 50_000;
    private static final long QUICK_UNPACKED_BYTES = 20L << 20;
    private static final long QUICK_REBUILT_BYTES = 256 << 10;
    private static final long QUICK_REQUEST_NANOS = 15_000_000;

    // The most that Kafka's validator gets, because it creates objects for each record and header.
    private static final int MOST_RECORDS_OF_KAFKA = 2_000;
    private static final long MOST_BYTES_OF_KAFKA = 256 << 10;

    static final ThreadLocal<BufferSupplier> BUFFERS = ThreadLocal.withInitial(StreamBuffers::new);

    /** Receives the outcome of the batch. */
    interface Outcome {
        /** @param logAppendTimeMs timestamp assigned by the broker, -1 if the producer's timestamps are kept */
        void known(
                ErrorCode error,
                long base,
                long logStart,
                long logAppendTimeMs,
                String message,
                RuntimeException cause);

        /** See {@link ClientBatch#stamps}. */
        default Stamps stamps() {
            return new Stamps();
        }

        /** Adds to the time spent on the validation of the request's batches, and returns the sum. */
        default long validatedFor(long nanos) {
            return 0;
        }
    }

    private final Time time;
    private final TopicPartition name;
    private final MemoryRecords records;
    private final BatchHeader header;
    private final Call call;
    private final Outcome outcome;
    private long logAppendTimeMs = -1;

    private ProducedBatch(
            Time time, TopicPartition name, MemoryRecords records, BatchHeader header, Call call, Outcome outcome) {
        this.time = time;
        this.name = name;
        this.records = records;
        this.header = header;
        this.call = call;
        this.outcome = outcome;
    }

    /**
     * Reads the batch of a partition and retains its frame. Throws ApiException if the records are not exactly one
     * batch of format v2.
     */
    static ProducedBatch of(Time time, TopicPartition name, MemoryRecords records, Call call, Outcome outcome) {
        if (records == null || records.buffer().remaining() < MAGIC_AT + 1) {
            throw new InvalidRecordException("a produce request must have one batch per partition");
        }
        ByteBuffer buffer = records.buffer();
        long size = (long) buffer.getInt(buffer.position() + LENGTH_AT) + BatchHeader.OVERHEAD;
        if (size <= MAGIC_AT) {
            throw new CorruptRecordException("the batch header gives an invalid size: " + size + " bytes");
        }
        byte magic = buffer.get(buffer.position() + MAGIC_AT);
        if (magic < RecordBatch.MAGIC_VALUE_V0 || magic > RecordBatch.MAGIC_VALUE_V2) {
            ValidationCounts.OF_PROCESS.recordInvalidMagic();
            throw new CorruptRecordException("unknown batch format " + magic);
        }
        if (magic != RecordBatch.MAGIC_VALUE_V2) {
            throw new InvalidRecordException("batches of format " + magic + " are not supported");
        }
        if (size < BatchHeader.SIZE) {
            throw new CorruptRecordException("the batch header gives an invalid size: " + size + " bytes");
        }
        if (size != buffer.remaining()) {
            throw new InvalidRecordException(
                    "the batch header gives a size of " + size + " bytes, but the request has " + buffer.remaining());
        }
        // The checksum is verified before any field of the header is used, above all the producer's sequence.
        if (!BatchHeader.checksumMatches(buffer, buffer.position(), buffer.remaining())) {
            ValidationCounts.OF_PROCESS.recordInvalidChecksums();
            throw new CorruptRecordException("the batch's checksum does not match its data");
        }
        BatchHeader header = BatchHeader.read(buffer, buffer.position());
        if ((header.attributes() & RecordCursor.CODEC_BITS) == CompressionType.ZSTD.id
                && call.body().version() < ZSTD_VERSION) {
            throw new UnsupportedCompressionTypeException("zstd needs version " + ZSTD_VERSION
                    + " of Produce or a later one; upgrade the client, or use another compression.type");
        }
        call.retainFrame();
        return new ProducedBatch(time, name, records, header, call, outcome);
    }

    @Override
    public BatchHeader header() {
        return header;
    }

    @Override
    public Executor slowValidation(TopicSettings settings) {
        return isSlow(settings) ? call.slowValidation() : null;
    }

    private boolean isSlow(TopicSettings settings) {
        if (header.count() > QUICK_RECORDS || outcome.validatedFor(0) > QUICK_REQUEST_NANOS) {
            return true;
        }
        boolean many = header.count() > MOST_RECORDS_OF_KAFKA;
        if (many && (settings.logAppendTime() || !PlainRecords.isUsual(header))) {
            return true;
        }
        boolean kept = settings.compression().equals("producer");
        if (kept && (header.attributes() & RecordCursor.CODEC_BITS) == CompressionType.NONE.id) {
            return false;
        }
        try {
            CompressionType source = compression();
            boolean rebuilt = isRebuilt(settings, source);
            long limit = rebuilt ? QUICK_REBUILT_BYTES : QUICK_UNPACKED_BYTES;
            return (many && rebuilt) || InflationGuard.bound(body(), source, limit) > limit;
        } catch (RuntimeException e) {
            return false; // The validation fails as quickly, and answers the client.
        }
    }

    @Override
    public ByteBuffer validated(TopicSettings settings, long baseOffset, int leaderEpoch) {
        try {
            check(settings);
            CompressionType source = compression();
            boolean unchanged = !isRebuilt(settings, source) && !settings.logAppendTime();
            if (unchanged && source == CompressionType.NONE && areSound(body(), Integer.MAX_VALUE, settings)) {
                return assigned(records.buffer(), baseOffset, leaderEpoch);
            }
            long began = System.nanoTime();
            try {
                if (unchanged
                        && source != CompressionType.NONE
                        && Unpacker.passes(
                                body(), source, plain -> areSound(plain, settings.maxUnpackedBytes(), settings))) {
                    return assigned(records.buffer(), baseOffset, leaderEpoch);
                }
                return fullyValidated(settings, source, target(settings, source), baseOffset, leaderEpoch);
            } finally {
                outcome.validatedFor(System.nanoTime() - began);
            }
        } catch (IOException | RuntimeException | Error e) {
            throw refused(e);
        }
    }

    private ByteBuffer fullyValidated(
            TopicSettings settings, CompressionType source, Compression target, long baseOffset, int leaderEpoch)
            throws IOException {
        int maxBytes = settings.log().maxMessageBytes();
        if (source != CompressionType.NONE) {
            long limit = target.type() == CompressionType.NONE ? maxBytes : Math.max(MAX_UNPACKED_BYTES, maxBytes);
            if (!InflationGuard.fits(body(), source, header.count(), limit, target.type() != source, BUFFERS.get())) {
                throw tooLarge("The records of a batch for " + name + " decompress to more than " + limit + " bytes");
            }
        }
        ByteBuffer stored = PlainRecords.isConsistent(header) && isStreamed(source, target)
                ? assigned(
                        new StreamedBatch(name, records, header, settings, time.milliseconds()).validated(target),
                        baseOffset,
                        leaderEpoch)
                : validatedByKafka(settings, source, target, baseOffset, leaderEpoch);
        if (settings.logAppendTime()) {
            logAppendTimeMs = BatchHeader.maxTimestamp(stored, stored.position());
        }
        return stored;
    }

    private boolean isStreamed(CompressionType source, Compression target) {
        if (header.count() > MOST_RECORDS_OF_KAFKA) {
            return true;
        } else if (source == CompressionType.NONE) {
            return header.sizeInBytes() > MOST_BYTES_OF_KAFKA;
        }
        // Kafka's validator does not check the lengths of records that stay compressed as they came.
        return target.type() == source
                || !InflationGuard.fits(body(), source, header.count(), MOST_BYTES_OF_KAFKA, false, BUFFERS.get());
    }

    ByteBuffer validatedByKafka(
            TopicSettings settings, CompressionType source, Compression target, long baseOffset, int leaderEpoch) {
        LogValidator.ValidationResult result = new LogValidator(
                        records,
                        name,
                        time,
                        source,
                        target,
                        settings.compacted(),
                        RecordBatch.MAGIC_VALUE_V2,
                        settings.logAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                        settings.timestampBeforeMaxMs(),
                        settings.timestampAfterMaxMs(),
                        leaderEpoch,
                        AppendOrigin.CLIENT,
                        settings.maxUnpackedBytes())
                .validateMessagesAndAssignOffsets(
                        PrimitiveRef.ofLong(baseOffset), ValidationCounts.OF_PROCESS, BUFFERS.get());
        ByteBuffer stored = result.validatedRecords().buffer();
        checkStoredSize(name, stored.remaining(), settings);
        return stored;
    }

    static void checkStoredSize(TopicPartition name, long bytes, TopicSettings settings) {
        int maxBytes = settings.log().maxMessageBytes();
        if (bytes > maxBytes) {
            throw tooLarge("A batch for " + name + " has " + bytes
                    + " bytes in the topic's compression.type, " + settings.compression() + "; at most " + maxBytes
                    + " are allowed");
        }
    }

    static RefusedException refused(Throwable failure) {
        KafkaStorageException ours = OwnFaults.in(failure);
        if (ours != null) {
            return new RefusedException(ours);
        }
        // The parsers of compressed data throw exceptions of any kind. Invalid records from a client must not look like
        // a failure of this broker.
        return new RefusedException(
                failure instanceof RecordValidationException || failure instanceof ApiException
                        ? failure
                        : new InvalidRecordException("the records cannot be read: " + failure.getMessage(), failure));
    }

    private boolean areSound(ByteBuffer plain, int maxRecordBytes, TopicSettings settings) {
        long now = time.milliseconds();
        long latest = settings.timestampAfterMaxMs() > Long.MAX_VALUE - now
                ? Long.MAX_VALUE
                : now + settings.timestampAfterMaxMs();
        long earliest = now - settings.timestampBeforeMaxMs();
        return PlainRecords.areSound(plain, header, maxRecordBytes, settings.compacted(), earliest, latest);
    }

    private static ByteBuffer assigned(ByteBuffer batch, long baseOffset, int leaderEpoch) {
        BatchHeader.assign(batch, batch.position(), baseOffset, leaderEpoch);
        return batch;
    }

    /** Returns a new view of the bytes after the header. */
    private ByteBuffer body() {
        ByteBuffer batch = records.buffer();
        return batch.position(batch.position() + BatchHeader.SIZE);
    }

    /** True if the topic stores batches in another compression than the producer has used. */
    private static boolean isRebuilt(TopicSettings settings, CompressionType source) {
        return !settings.compression().equals("producer")
                && target(settings, source).type() != source;
    }

    private CompressionType compression() {
        int id = header.attributes() & 0x07;
        if (id > CompressionType.ZSTD.id) {
            throw new InvalidRecordException("unknown compression type " + id);
        }
        return CompressionType.forId(id);
    }

    private void check(TopicSettings settings) {
        if (header.sizeInBytes() > settings.log().maxMessageBytes()) {
            throw tooLarge("A batch for " + name + " has " + header.sizeInBytes() + " bytes; at most "
                    + settings.log().maxMessageBytes() + " are allowed");
        }
        if (header.count() > MAX_RECORDS) {
            throw new RecordTooLargeException(
                    "a batch has " + header.count() + " records; at most " + MAX_RECORDS + " are allowed");
        }
        if (header.isTransactional() && !header.hasProducerId()) {
            throw new InvalidRecordException("a transactional batch must have a producer id");
        }
        if (header.isControl()) {
            throw new InvalidRecordException("clients must not write control batches");
        }
    }

    private static RecordTooLargeException tooLarge(String what) {
        return new RecordTooLargeException(what + ". Raise the topic's max.message.bytes to allow it.");
    }

    private static Compression target(TopicSettings settings, CompressionType source) {
        CompressionLevels levels = settings.levels();
        return switch (settings.compression()) {
            case "producer" -> Compression.of(source).build();
            case "uncompressed" -> Compression.NONE;
            case "gzip" -> Compression.gzip().level(levels.gzip()).build();
            case "lz4" -> Compression.lz4().level(levels.lz4()).build();
            case "zstd" -> BoundedZstd.of(levels.zstd());
            default -> Compression.of(settings.compression()).build();
        };
    }

    @Override
    public void stampedBefore(long logAppendTimeMs) {
        this.logAppendTimeMs = logAppendTimeMs;
    }

    @Override
    public Stamps stamps() {
        return outcome.stamps();
    }

    @Override
    public void release() {
        call.releaseFrame();
    }

    @Override
    public void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause) {
        RuntimeException why = cause == null ? null : (RuntimeException) cause.getCause();
        outcome.known(error, baseOffset, logStart, logAppendTimeMs, message, why);
    }
}
