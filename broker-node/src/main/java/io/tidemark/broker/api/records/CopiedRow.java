package io.tidemark.broker.api.records;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.CopiedBatches;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.InflationGuard;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.RecordScanner;
import io.tidemark.broker.storage.log.TopicSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Validates one row of a {@link CopyRequest}, and enters its outcome in the response (M9). The limits for producers do
 * not apply, because the source has accepted these batches under its own settings. But every record must be readable:
 * the cleaner and the searches by time rely on that.
 */
final class CopiedRow implements CopiedBatches {
    /** The most offsets that one row may cover. The empty batches that fill a gap of this size take 2 MB. */
    private static final long MOST_OFFSETS = 1L << 46;
    /** The highest offset that a row may name. Below it, no sum of an offset and a length overflows. */
    private static final long HIGHEST_OFFSET = 1L << 62;
    /** The loop itself validates up to this many bytes of batches that need no decompression. */
    private static final int QUICK_BYTES = 4 << 20;

    private final CopyRequest.Span span;
    private final ByteBuffer bytes;
    private final ProduceAnswer answer;
    private final ProduceResponseData.PartitionProduceResponse row;

    /** Retains the frame of the request. */
    CopiedRow(
            ProduceRequestData.PartitionProduceData data,
            ProduceAnswer answer,
            ProduceResponseData.PartitionProduceResponse row) {
        this.span = CopyRequest.span(data);
        this.bytes = data.records() instanceof MemoryRecords records
                ? records.buffer().slice()
                : ByteBuffer.allocate(0);
        this.answer = answer;
        this.row = row;
        answer.call().retainFrame();
    }

    @Override
    public CopyRequest.Span span() {
        return span;
    }

    @Override
    public Executor slowValidation() {
        boolean quick = bytes.limit() <= QUICK_BYTES;
        for (int at = 0; quick && at < bytes.limit(); ) {
            BatchHeader header = headerAt(at);
            if (header == null) {
                break;
            }
            quick = (header.attributes() & RecordCursor.CODEC_BITS) == 0;
            at += header.sizeInBytes();
        }
        return quick ? null : answer.call().slowValidation();
    }

    /** Returns null unless a whole batch begins there. */
    private BatchHeader headerAt(int at) {
        BatchHeader header = bytes.limit() - at < BatchHeader.SIZE ? null : BatchHeader.read(bytes, at);
        return header != null && header.isPlausible() && header.sizeInBytes() <= bytes.limit() - at ? header : null;
    }

    @Override
    public List<Run> validated(TopicSettings settings) {
        try {
            if (span == null
                    || span.from() < 0
                    || span.to() < span.from()
                    || span.to() > HIGHEST_OFFSET
                    || span.to() - span.from() > MOST_OFFSETS
                    || span.logStart() > span.to()) {
                throw new InvalidRequestException("a copy needs a range of at most " + MOST_OFFSETS
                        + " offsets that does not end below its log start offset, but has " + span);
            }
            return runs(
                    Math.max(ProducedBatch.MAX_UNPACKED_BYTES, settings.log().maxMessageBytes()));
        } catch (IOException | RuntimeException | Error e) {
            throw ProducedBatch.refused(e);
        }
    }

    private List<Run> runs(long mostUnpacked) throws IOException {
        List<Run> runs = new ArrayList<>();
        long end = span.from();
        // The position behind the last run, if that is a part of the request's bytes and so can grow.
        int growsAt = -1;
        for (int at = 0; at < bytes.limit(); ) {
            BatchHeader header = checked(at, mostUnpacked);
            int size = header.sizeInBytes();
            long from = Math.max(end, header.baseOffset());
            if (from < header.nextOffset()) {
                ByteBuffer stored = bytes.slice(at, size);
                if (header.count() == 0 || from > header.baseOffset()) {
                    stored = CopiedBatches.rebuilt(header, stored, from);
                } else {
                    if (at == growsAt && from == end && runs.getLast().offsets().epoch() == header.leaderEpoch()) {
                        Run last = runs.removeLast();
                        from = last.offsets().from();
                        stored = bytes.slice(
                                at - last.bytes().limit(), last.bytes().limit() + size);
                    }
                    growsAt = at + size;
                }
                end = header.nextOffset();
                runs.add(new Run(new ReplicaEvent.CopiedRun(from, end, header.leaderEpoch()), stored));
            }
            at += size;
        }
        return runs;
    }

    /** Returns the header of the batch at that position, or throws if a log cannot have that batch. */
    private BatchHeader checked(int at, long mostUnpacked) {
        BatchHeader header = headerAt(at);
        if (header == null) {
            throw new InvalidRecordException("no whole batch of format 2 begins at byte " + at + " of " + span);
        }
        require(BatchHeader.checksumMatches(bytes, at, header.sizeInBytes()), header, "has a wrong checksum");
        require(header.baseOffset() < span.to() - header.lastOffsetDelta(), header, "ends behind its request");
        require(header.count() - 1 <= header.lastOffsetDelta(), header, "has more records than offsets");
        if (header.count() > 0) {
            require(!header.isControl() || EndMarker.of(header, bytes, at) != null, header, "is an invalid marker");
            checkRecords(header, bytes.slice(at, header.sizeInBytes()), mostUnpacked);
        }
        return header;
    }

    private static void checkRecords(BatchHeader header, ByteBuffer batch, long mostUnpacked) {
        CompressionType codec = CompressionType.forId(header.attributes() & RecordCursor.CODEC_BITS);
        ByteBuffer body = batch.duplicate().position(BatchHeader.SIZE);
        if (codec == CompressionType.NONE
                ? PlainRecords.areReadable(body, header)
                : Unpacker.passes(body.duplicate(), codec, plain -> PlainRecords.areReadable(plain, header))) {
            return;
        }
        BufferSupplier buffers = ProducedBatch.BUFFERS.get();
        require(
                codec == CompressionType.NONE
                        || InflationGuard.fits(body, codec, header.count(), mostUnpacked, true, buffers),
                header,
                "decompresses to too many bytes; raise the topic's max.message.bytes");
        try (RecordScanner records = new RecordScanner(header, batch, buffers)) {
            long last = header.baseOffset() - 1;
            while (records.begin()) {
                long offset = records.offset();
                records.finish();
                // A producer can write any offset deltas, so they count only where compaction has removed records.
                require(
                        !header.isThinned() || last < offset && offset <= header.lastOffset(),
                        header,
                        "has records out of order");
                last = offset;
            }
        }
    }

    private static void require(boolean sound, BatchHeader header, String fault) {
        if (!sound) {
            throw new InvalidRecordException("the batch at offset " + header.baseOffset() + " " + fault);
        }
    }

    @Override
    public void release() {
        answer.call().releaseFrame();
    }

    @Override
    public void answered(Errors error, long logEnd, String message) {
        answer.gather().done(() -> {
            row.setBaseOffset(logEnd);
            if (error == Errors.OFFSET_OUT_OF_RANGE) {
                // A tool asks for the log end offset in this way, so it does not count as a failed request.
                row.setErrorCode(error.code());
            } else if (error != Errors.NONE) {
                answer.refuse(row, error, message);
            }
        });
    }
}
