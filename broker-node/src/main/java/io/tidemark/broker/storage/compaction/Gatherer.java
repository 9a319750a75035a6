package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes the records that survive a round so that every offset stays inside exactly one batch (G1.20). Neighbours are
 * gathered into a batch that begins where the one before ends, and ends with its last record. An empty batch covers the
 * offsets that are left before a batch that stays, a new leader epoch, or the end of the segment.
 */
final class Gatherer {
    private static final int MOST_BYTES = 64 << 10;

    /** Takes the batch that {@code bytes} has at the index {@code at}. */
    interface Target {
        void append(ByteBuffer bytes, int at) throws IOException;
    }

    private final Target out;
    private final int maxMessageBytes;
    private final BatchBuilder builder = new BatchBuilder();
    private int epoch;
    private int codec;

    /** The offset behind the last gathered record. */
    private long gatheredEnd;

    Gatherer(Target out, long base, int maxMessageBytes) {
        this.out = out;
        this.maxMessageBytes = maxMessageBytes;
        builder.begin(base);
    }

    /** G1.21: the size up to which records of this batch are gathered. A codec can make random bytes larger. */
    int mostBytes(BatchHeader batch) {
        boolean packed = (batch.attributes() & RecordCursor.CODEC_BITS) != 0;
        return Math.min(MOST_BYTES, packed ? maxMessageBytes / 2 : maxMessageBytes);
    }

    /** Called for each batch that gives up its borders, before its survivors are added. */
    void dissolve(BatchHeader batch) throws IOException {
        if (batch.leaderEpoch() != epoch || batch.lastOffset() - builder.base() >= Integer.MAX_VALUE) {
            coverTo(batch.baseOffset());
            epoch = batch.leaderEpoch();
        }
    }

    void add(BatchHeader batch, RecordCursor record) throws IOException {
        int ownCodec = batch.attributes() & RecordCursor.CODEC_BITS;
        if (ownCodec != codec
                || builder.size() + BatchBuilder.RECORD_OVERHEAD + record.contentLength() > mostBytes(batch)) {
            endGathered();
            codec = ownCodec;
        }
        builder.add(record);
        gatheredEnd = record.offset() + 1;
    }

    /** Writes a batch that keeps its base and last offset; {@code bytes} has it at the index {@code at}. */
    void keep(BatchHeader batch, ByteBuffer bytes, int at) throws IOException {
        coverTo(batch.baseOffset());
        out.append(bytes, at);
        builder.begin(batch.nextOffset());
    }

    /** Writes everything below {@code end}. */
    void coverTo(long end) throws IOException {
        endGathered();
        if (builder.base() < end) {
            write(end);
        }
    }

    /** The size of the records that are not written yet. */
    long waitingBytes() {
        return builder.size();
    }

    private void endGathered() throws IOException {
        if (builder.count() > 0) {
            write(gatheredEnd);
        }
    }

    private void write(long end) throws IOException {
        out.append(builder.build(end, epoch, codec), 0);
        builder.begin(end);
    }
}
