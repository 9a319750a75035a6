package io.tidemark.broker.api.records;

import io.tidemark.broker.api.SegmentRegion;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.net.RegionSource;
import io.tidemark.broker.net.RegionsOf;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads the records of a Fetch response as the network would send them, without a socket. */
public final class RecordBytes {
    private RecordBytes() {}

    /** Returns the records in memory. Always releases their file regions. */
    public static MemoryRecords take(RegionRecords records) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes());
        try {
            for (RegionSource region : RegionsOf.records(records)) {
                ((SegmentRegion) region).slice().copyTo(bytes);
            }
        } finally {
            records.release();
        }
        return MemoryRecords.readableRecords(bytes.flip());
    }
}
