package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * Records of a Fetch response that stay in their files until they are written to the socket. {@link Call#respond} takes
 * over the file regions of the response, and releases them whether it is sent or not.
 */
public final class RegionRecords implements BaseRecords {
    private final List<RegionSource> regions;
    private final int bytes;
    private long fromOffset;
    private long toOffset;

    /** {@code regions} in order, less than 2 GiB together. */
    public RegionRecords(List<? extends RegionSource> regions) {
        this.regions = List.copyOf(regions);
        int sum = 0;
        for (RegionSource region : regions) {
            sum = Math.addExact(sum, region.length());
        }
        this.bytes = sum;
    }

    public static RegionRecords of(RegionSource region) {
        return new RegionRecords(List.of(region));
    }

    /** Notes the offset that the reader has asked for, and the one that follows these records. */
    public void answers(long from, long to) {
        fromOffset = from;
        toOffset = to;
    }

    public long fromOffset() {
        return fromOffset;
    }

    public long toOffset() {
        return toOffset;
    }

    List<RegionSource> regions() {
        return regions;
    }

    /** Blocking: reads the records to the heap. */
    MemoryRecords copy() throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(bytes);
        for (RegionSource region : regions) {
            copy.limit(copy.position() + region.length());
            region.read(copy, 0);
        }
        return MemoryRecords.readableRecords(copy.flip());
    }

    /**
     * Appends the records, which a read has just found in the page cache. Returns false, and appends nothing, if a file is
     * short or unreadable; the attempt to send its region then ends the connection.
     */
    boolean copyTo(ByteBuf target) {
        int start = target.writerIndex();
        try {
            for (int i = 0; i < regions.size(); i++) {
                RegionSource region = regions.get(i);
                region.appendTo(target, 0, region.length());
            }
            return true;
        } catch (IOException e) {
            target.writerIndex(start);
            return false;
        }
    }

    /** Releases the regions without sending them. */
    public void release() {
        regions.forEach(RegionSource::release);
    }

    @Override
    public int sizeInBytes() {
        return bytes;
    }

    /** Not supported: the response encoder sends the regions itself. */
    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException("file regions are sent by the connection");
    }
}
