package io.tidemark.broker.api;

import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.net.RegionSource;
import io.tidemark.broker.storage.log.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;

/** Adapts a slice of a segment file to the network layer, so that a fetch response sends its records from the file. */
public record SegmentRegion(FileSlice slice) implements RegionSource {
    /** Takes over the caller's references to the slices, which must have no holes. */
    public static RegionRecords records(List<FileSlice> parts) {
        return parts.size() == 1
                ? RegionRecords.of(new SegmentRegion(parts.get(0)))
                : new RegionRecords(parts.stream().map(SegmentRegion::new).toList());
    }

    @Override
    public FileChannel channel() {
        return slice.channel().orElse(null);
    }

    @Override
    public void read(ByteBuffer target, int from) throws IOException {
        slice.read(target, from);
    }

    @Override
    public long position() {
        return slice.position();
    }

    @Override
    public int length() {
        return slice.length();
    }

    @Override
    public void release() {
        slice.release();
    }
}
