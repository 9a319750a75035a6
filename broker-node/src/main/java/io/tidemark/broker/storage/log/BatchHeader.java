package io.tidemark.broker.storage.log;

import io.tidemark.model.EpochHistory;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The first 61 bytes of a Kafka v2 record batch, read in place; the records behind them are not read.
 * {@code sizeInBytes} is the size of the whole batch including this header; {@code maxTimestamp} is in ms.
 */
public record BatchHeader(
        long baseOffset,
        int sizeInBytes,
        int leaderEpoch,
        byte magic,
        int crc,
        short attributes,
        int lastOffsetDelta,
        long baseTimestamp,
        long maxTimestamp,
        long producerId,
        short producerEpoch,
        int baseSequence,
        int count) {
    /** Bytes of the header; no batch is smaller. */
    public static final int SIZE = 61;

    /** The bytes of base offset and length, which the length field does not include. */
    public static final int OVERHEAD = 12;

    private static final int LEADER_EPOCH_AT = 12;
    private static final int MAX_TIMESTAMP_AT = 35;
    /**
     * The checksum covers everything from here to the end of the batch. It does not cover base offset and leader epoch.
     */
    static final int CHECKED_FROM = 21;

    /** The attribute of a batch that belongs to a transaction. */
    public static final int TRANSACTIONAL = 0x10;

    private static final int CONTROL = 0x20;

    /** The attribute of a batch whose base timestamp is the horizon of its tombstones or its marker (G1.11). */
    public static final int HORIZON = 0x40;

    /** Reads the header at the absolute index {@code at}; the buffer must have 61 bytes there. Validates nothing. */
    public static BatchHeader read(ByteBuffer buffer, int at) {
        return new BatchHeader(
                buffer.getLong(at),
                // Saturates: an absurd length must not overflow to a valid one.
                (int) Math.min(Integer.MAX_VALUE, (long) buffer.getInt(at + 8) + OVERHEAD),
                buffer.getInt(at + LEADER_EPOCH_AT),
                buffer.get(at + 16),
                buffer.getInt(at + 17),
                buffer.getShort(at + CHECKED_FROM),
                buffer.getInt(at + 23),
                buffer.getLong(at + 27),
                maxTimestamp(buffer, at),
                buffer.getLong(at + 43),
                buffer.getShort(at + 51),
                buffer.getInt(at + 53),
                buffer.getInt(at + 57));
    }

    /** The largest timestamp of the batch at {@code at}, ms; -1 if its records have none. */
    public static long maxTimestamp(ByteBuffer buffer, int at) {
        return buffer.getLong(at + MAX_TIMESTAMP_AT);
    }

    /** R5.23: writes base offset and leader epoch into the batch at {@code at}. The checksum does not cover them. */
    public static void assign(ByteBuffer buffer, int at, long baseOffset, int leaderEpoch) {
        buffer.putLong(at, baseOffset);
        buffer.putInt(at + LEADER_EPOCH_AT, leaderEpoch);
    }

    /** Writes this header before the records that {@code batch} has behind its first 61 bytes, with a new checksum. */
    public void seal(ByteBuffer batch) {
        batch.duplicate()
                .position(0)
                .putLong(baseOffset)
                .putInt(sizeInBytes - OVERHEAD)
                .putInt(leaderEpoch)
                .put(magic)
                .putInt(0)
                .putShort(attributes)
                .putInt(lastOffsetDelta)
                .putLong(baseTimestamp)
                .putLong(maxTimestamp)
                .putLong(producerId)
                .putShort(producerEpoch)
                .putInt(baseSequence)
                .putInt(count);
        batch.putInt(17, checksum(batch, 0, sizeInBytes));
    }

    /** True if the checksum of the complete batch at {@code at} is right. */
    public static boolean checksumMatches(ByteBuffer buffer, int at, int sizeInBytes) {
        return checksum(buffer, at, sizeInBytes) == buffer.getInt(at + 17);
    }

    /** Returns the size of the batch at {@code at}; -1 unless it is whole, undamaged and contains {@code offset}. */
    public static int sizeIfWhole(ByteBuffer buffer, int at, long offset) {
        if (buffer.limit() - at < SIZE) {
            return -1;
        }
        BatchHeader header = read(buffer, at);
        boolean whole = header.isPlausible()
                && header.baseOffset() <= offset
                && offset < header.nextOffset()
                && header.sizeInBytes() <= buffer.limit() - at
                && checksumMatches(buffer, at, header.sizeInBytes());
        return whole ? header.sizeInBytes() : -1;
    }

    /**
     * True if the remaining bytes are whole batches with exactly the offsets from {@code first} to {@code end}, exclusive.
     * Reads only their headers.
     */
    public static boolean cover(ByteBuffer batches, long first, long end) {
        long next = first;
        int at = batches.position();
        while (batches.limit() - at >= SIZE) {
            BatchHeader header = read(batches, at);
            if (!header.isPlausible() || header.baseOffset != next || header.sizeInBytes > batches.limit() - at) {
                return false;
            }
            next = header.nextOffset();
            at += header.sizeInBytes;
        }
        return at == batches.limit() && next == end && first < end;
    }

    private static int checksum(ByteBuffer buffer, int at, int sizeInBytes) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().limit(at + sizeInBytes).position(at + CHECKED_FROM));
        return (int) crc.getValue();
    }

    /**
     * True if the fields are possible for a batch in a log: v2, and no negative offset, epoch or size. Ignores the
     * checksum.
     */
    public boolean isPlausible() {
        return magic == 2
                && baseOffset >= 0
                && leaderEpoch >= 0
                && sizeInBytes >= SIZE
                && lastOffsetDelta >= 0
                && count >= 0;
    }

    public long lastOffset() {
        return baseOffset + lastOffsetDelta;
    }

    /** The end offset of this batch, exclusive: where the next batch starts. */
    public long nextOffset() {
        return baseOffset + lastOffsetDelta + 1;
    }

    /** True unless the history has another leader epoch for this batch. The checksum does not cover the epoch. */
    boolean agreesWith(EpochHistory epochs) {
        int epoch = epochs.epochAt(lastOffset());
        // The history begins at the log start offset. Below it, only the order of the epochs is known.
        return epoch < 0
                ? epochs.isEmpty() || leaderEpoch <= epochs.entries().get(0).epoch()
                : epoch == leaderEpoch;
    }

    /** The largest timestamp of the records, ms; -1 for an empty batch, whose header may keep one for its producer. */
    public long newestRecordMs() {
        return count == 0 ? -1 : maxTimestamp;
    }

    /** True if compaction has removed records: the batch has fewer than offsets. */
    public boolean isThinned() {
        return count <= lastOffsetDelta;
    }

    public boolean hasProducerId() {
        return producerId >= 0;
    }

    /** The sequence number of the last record; sequences wrap from 2^31-1 to 0. */
    public int lastSequence() {
        return sequenceAt(lastOffset());
    }

    /** The sequence number of an offset of this batch. */
    public int sequenceAt(long offset) {
        return ProducerStates.plus(baseSequence, (int) (offset - baseOffset));
    }

    public boolean isTransactional() {
        return (attributes & TRANSACTIONAL) != 0;
    }

    /** Returns this header without the transactional flag; its checksum is that of the original. */
    public BatchHeader withoutTransaction() {
        return new BatchHeader(
                baseOffset,
                sizeInBytes,
                leaderEpoch,
                magic,
                crc,
                (short) (attributes & ~TRANSACTIONAL),
                lastOffsetDelta,
                baseTimestamp,
                maxTimestamp,
                producerId,
                producerEpoch,
                baseSequence,
                count);
    }

    public boolean hasHorizon() {
        return (attributes & HORIZON) != 0;
    }

    public boolean isControl() {
        return (attributes & CONTROL) != 0;
    }
}
