package io.tidemark.tool.backup.format;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * About a MiB of unchanged batches of one partition, the unit in which packs are read and checked (H3). In a pack, a
 * header names the partition and the offsets. Its checksum also covers the offsets and leader epochs of the batches,
 * which their own checksums leave out.
 *
 * @param end the offset after the last one
 * @param maxTimestamp the largest timestamp of the batches, ms; -1 if they have none
 * @param batches whole batches, from position 0 to the limit
 */
public record PackBlock(PartitionId partition, long first, long end, long maxTimestamp, ByteBuffer batches) {
    static final int HEADER_BYTES = 53;

    private static final byte VERSION = 1;

    /** Returns the bytes that this block takes in a pack. */
    public int size() {
        return HEADER_BYTES + batches.limit();
    }

    public void writeTo(ByteBuffer pack) {
        int at = pack.position();
        pack.putInt(0)
                .putInt(size())
                .put(VERSION)
                .putLong(partition.topicId().high())
                .putLong(partition.topicId().low())
                .putInt(partition.partition())
                .putLong(first)
                .putLong(end)
                .putLong(maxTimestamp)
                .put(batches.duplicate());
        pack.putInt(at, checksum(pack.slice(at + Integer.BYTES, size() - Integer.BYTES)));
    }

    /** Returns the size that the header at the buffer's position claims. */
    static int sizeAt(ByteBuffer header) {
        return header.getInt(header.position() + Integer.BYTES);
    }

    /** Reads the block that fills the buffer; returns null if it is damaged. */
    static PackBlock read(ByteBuffer bytes) {
        if (bytes.getInt() != checksum(bytes) || bytes.getInt() != bytes.limit() || bytes.get() != VERSION) {
            return null;
        }
        return new PackBlock(
                new PartitionId(new TopicId(bytes.getLong(), bytes.getLong()), bytes.getInt()),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.slice());
    }

    static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
