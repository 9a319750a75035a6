package io.tidemark.broker.storage.journal;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The bytes of a frame and of its entries, as FORMAT.md describes them. */
final class Frame {
    static final int HEADER_BYTES = 24;
    static final int ENTRY_HEADER_BYTES = 56;

    private static final int CHECKSUM_AT = 8;
    private static final int LENGTH_AT = 12;
    private static final int NUMBER_AT = 16;

    private Frame() {}

    /** The header of an entry, which {@code length} bytes of batches follow. */
    record Entry(PartitionId id, long stamp, long segmentBase, long from, long to, int length) {}

    static void putEntryHeader(ByteBuffer frame, JournalWrite write) {
        PartitionId id = write.track.id;
        frame.putLong(id.topicId().high())
                .putLong(id.topicId().low())
                .putInt(id.partition())
                .putLong(write.track.stamp)
                .putLong(write.segmentBase)
                .putLong(write.from)
                .putLong(write.to)
                .putInt(write.length);
    }

    static Entry getEntryHeader(ByteBuffer frame) {
        PartitionId id = new PartitionId(new TopicId(frame.getLong(), frame.getLong()), frame.getInt());
        return new Entry(id, frame.getLong(), frame.getLong(), frame.getLong(), frame.getLong(), frame.getInt());
    }

    /** Completes a frame whose entries end at the buffer's position. The buffer then has whole blocks, ready to be written. */
    static void finish(ByteBuffer frame, long journalId, long number, int block) {
        int length = frame.position();
        frame.putLong(0, journalId).putInt(LENGTH_AT, length).putLong(NUMBER_AT, number);
        frame.putInt(CHECKSUM_AT, checksum(frame, length));
        // The padding must not keep records of an earlier frame, which may be deleted by now.
        frame.limit(padded(length, block));
        while (frame.remaining() >= Long.BYTES) {
            frame.putLong(0);
        }
        while (frame.hasRemaining()) {
            frame.put((byte) 0);
        }
        frame.rewind();
    }

    static int padded(int length, int block) {
        return Math.ceilDiv(length, block) * block;
    }

    /** Returns the length that a header names; -1 unless it belongs to a frame of this journal. */
    static int lengthOf(ByteBuffer header, long journalId) {
        int length = header.getInt(LENGTH_AT);
        return header.getLong(0) == journalId && length >= HEADER_BYTES ? length : -1;
    }

    static long numberOf(ByteBuffer header) {
        return header.getLong(NUMBER_AT);
    }

    static boolean isWhole(ByteBuffer frame, int length) {
        return frame.getInt(CHECKSUM_AT) == checksum(frame, length);
    }

    private static int checksum(ByteBuffer frame, int length) {
        CRC32C crc = new CRC32C();
        crc.update(frame.slice(LENGTH_AT, length - LENGTH_AT));
        return (int) crc.getValue();
    }
}
