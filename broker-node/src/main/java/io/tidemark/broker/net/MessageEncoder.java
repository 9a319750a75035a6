package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Encodes a header and a message for a channel: one buffer with the length and all fields, split where records are
 * inserted. Only small file regions are copied into that buffer: one read costs less than a sendfile and a further write.
 */
public final class MessageEncoder {
    /** The limits for copying records into the buffer. */
    enum Copies {
        NONE(0, 0),
        /** There may be thousands of clients, and each one that does not read holds its buffer. */
        FOR_CLIENT(8 << 10, 64 << 10),
        /** Has room for the batches of a default producer in a dozen partitions. */
        FOR_FOLLOWER(32 << 10, 256 << 10);

        /** The most bytes of one partition. */
        final int rowBytes;

        /** Records are copied until the buffer has this size. */
        final int fullBytes;

        Copies(int rowBytes, int fullBytes) {
            this.rowBytes = rowBytes;
            this.fullBytes = fullBytes;
        }
    }

    private MessageEncoder() {}

    /**
     * Returns the parts in order, as {@link ByteBuf}s and file regions that the caller owns. If this throws, the
     * records still belong to the message (see {@link #releaseRegions}). Throws UnsupportedVersionException if the
     * message has a value that the version cannot carry.
     */
    public static List<Object> encode(
            ByteBufAllocator allocator, Message header, short headerVersion, Message body, short bodyVersion) {
        return encode(allocator, header, headerVersion, body, bodyVersion, Copies.NONE);
    }

    static List<Object> encode(
            ByteBufAllocator allocator,
            Message header,
            short headerVersion,
            Message body,
            short bodyVersion,
            Copies copies) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        body.addSize(size, cache, bodyVersion);
        // A buffer that grows gets new memory, which must be cleared first.
        int mostBytes = Math.min(size.totalSize(), size.sizeExcludingZeroCopy() + copies.fullBytes);
        Output output = new Output(allocator.directBuffer(4 + mostBytes), copies);
        try {
            output.writeInt(size.totalSize());
            header.write(output, cache, headerVersion);
            body.write(output, cache, bodyVersion);
            return output.parts();
        } finally {
            output.fields.release();
        }
    }

    /** Releases the file regions of a response that will not be sent. */
    static void releaseRegions(AbstractResponse response) {
        if (response instanceof FetchResponse fetch) {
            fetch.data().responses().forEach(topic -> topic.partitions().forEach(row -> release(row.records())));
        } else if (response instanceof ShareFetchResponse fetch) {
            fetch.data().responses().forEach(topic -> topic.partitions().forEach(row -> release(row.records())));
        }
    }

    private static void release(BaseRecords records) {
        if (records instanceof RegionRecords regions) {
            regions.release();
        }
    }

    private static final class Output implements Writable {
        private final ByteBuf fields;
        private final Copies copies;
        private final List<BaseRecords> records = new ArrayList<>();
        /** The number of field bytes before each of {@link #records}. */
        private final List<Integer> positions = new ArrayList<>();

        /** These are released last, because the message keeps all its records if the encoding fails. */
        private final List<RegionRecords> copied = new ArrayList<>();

        Output(ByteBuf fields, Copies copies) {
            this.copies = copies;
            this.fields = fields;
        }

        List<Object> parts() {
            List<Object> parts = new ArrayList<>(2 * records.size() + 1);
            int from = 0;
            for (int i = 0; i < records.size(); i++) {
                from = addFields(parts, from, positions.get(i));
                if (records.get(i) instanceof RegionRecords regions) {
                    for (RegionSource region : regions.regions()) {
                        parts.add(SliceRegion.of(region));
                    }
                } else {
                    parts.add(Unpooled.wrappedBuffer(((MemoryRecords) records.get(i)).buffer()));
                }
            }
            addFields(parts, from, fields.writerIndex());
            copied.forEach(RegionRecords::release);
            return parts;
        }

        private int addFields(List<Object> parts, int from, int to) {
            if (to > from) {
                parts.add(records.isEmpty() ? fields.retain() : fields.retainedSlice(from, to - from));
            }
            return to;
        }

        @Override
        public void writeRecords(BaseRecords value) {
            if (!(value instanceof RegionRecords) && !(value instanceof MemoryRecords)) {
                throw new IllegalArgumentException("records of this kind cannot be sent: " + value.getClass());
            }
            if (value instanceof RegionRecords regions
                    && value.sizeInBytes() <= Math.min(copies.rowBytes, copies.fullBytes - fields.writerIndex())
                    && regions.copyTo(fields)) {
                copied.add(regions);
            } else if (value.sizeInBytes() > 0) {
                records.add(value);
                positions.add(fields.writerIndex());
            }
        }

        @Override
        public void writeByte(byte value) {
            fields.writeByte(value);
        }

        @Override
        public void writeShort(short value) {
            fields.writeShort(value);
        }

        @Override
        public void writeInt(int value) {
            fields.writeInt(value);
        }

        @Override
        public void writeLong(long value) {
            fields.writeLong(value);
        }

        @Override
        public void writeDouble(double value) {
            fields.writeDouble(value);
        }

        @Override
        public void writeByteArray(byte[] value) {
            fields.writeBytes(value);
        }

        @Override
        public void writeByteBuffer(ByteBuffer value) {
            fields.writeBytes(value.duplicate());
        }

        @Override
        public void writeUnsignedVarint(int value) {
            int rest = value;
            while ((rest & ~0x7f) != 0) {
                fields.writeByte((rest & 0x7f) | 0x80);
                rest >>>= 7;
            }
            fields.writeByte(rest);
        }

        @Override
        public void writeVarint(int value) {
            writeUnsignedVarint((value << 1) ^ (value >> 31));
        }

        @Override
        public void writeVarlong(long value) {
            ByteBuffer bytes = ByteBuffer.allocate(10);
            ByteUtils.writeVarlong(value, bytes);
            fields.writeBytes(bytes.flip());
        }
    }
}
