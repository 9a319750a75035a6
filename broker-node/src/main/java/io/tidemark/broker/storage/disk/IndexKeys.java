package io.tidemark.broker.storage.disk;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;

/**
 * Encodes the keys of the offset index. All numbers are big-endian, so that byte order is offset order: topic id (16),
 * partition (4), kind (1), then one or two offsets (8 each).
 */
final class IndexKeys {
    /** Followed by the offset of the marker. */
    static final byte ABORTED = 'a';
    /** Followed by segment base and batch base offset. */
    static final byte ENTRY = 'e';
    /** Followed by the log end offset at which the snapshot was taken. */
    static final byte SNAPSHOT = 'p';
    /** Followed by the segment base. */
    static final byte SUMMARY = 's';

    private static final int PREFIX = 16 + 4 + 1;

    private IndexKeys() {}

    static byte[] of(PartitionId log, byte kind, long offset) {
        return start(log, kind, 8).putLong(offset).array();
    }

    static byte[] of(PartitionId log, byte kind, long segmentBase, long offset) {
        return start(log, kind, 16).putLong(segmentBase).putLong(offset).array();
    }

    /** A key below every key of this kind and above those of smaller kinds. */
    static byte[] first(PartitionId log, byte kind) {
        return start(log, kind, 0).array();
    }

    /** A key above every key of this kind and below those of larger kinds. */
    static byte[] behind(PartitionId log, byte kind) {
        return start(log, (byte) (kind + 1), 0).array();
    }

    /** The log that a key belongs to. */
    static PartitionId log(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key);
        return new PartitionId(new TopicId(in.getLong(), in.getLong()), in.getInt());
    }

    /** The last offset in a key. */
    static long lastOffset(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - 8);
    }

    private static ByteBuffer start(PartitionId log, byte kind, int more) {
        return ByteBuffer.allocate(PREFIX + more)
                .putLong(log.topicId().high())
                .putLong(log.topicId().low())
                .putInt(log.partition())
                .put(kind);
    }
}
