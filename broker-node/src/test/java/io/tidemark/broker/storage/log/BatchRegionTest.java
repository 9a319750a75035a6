package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.ReadOnlyFile;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verified reads of four batches with one record each. They share their thread's buffer. */
@Tag("core")
class BatchRegionTest {
    private static final int BATCHES = 4;
    private static final int BATCH_BYTES = batch(0).remaining();

    private final ByteBuffer bytes = Batches.together(batch(0), batch(1), batch(2), batch(3));
    private long readTo;

    private final Disk.File file = new ReadOnlyFile() {
        @Override
        public int read(ByteBuffer target, long position) {
            int count = (int) Math.min(target.remaining(), size() - position);
            target.put(bytes.slice((int) position, count));
            readTo = Math.max(readTo, position + count);
            return count;
        }

        @Override
        public long size() {
            return bytes.limit();
        }

        @Override
        public void close() {}
    };

    private static ByteBuffer batch(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(1L, new byte[100_000]))
                .buffer();
    }

    private BatchRegion find(int maxBytes) throws IOException {
        BatchRegion.Query query = new BatchRegion.Query(bytes.limit(), BATCHES, 0, BATCHES, maxBytes, true, false);
        return BatchRegion.findVerified(
                Path.of("segment"), file, new IndexEntry(0, 0, -1), query, EpochHistory.of(0, 0));
    }

    @ParameterizedTest
    @CsvSource({"0,0,1", "1,-1,1", "2,-1,1", "2,0,2", "2,1,2", "2,61,2", "4,0,4", "0,2147483647,4"})
    void regionEndsWithTheLastBatchThatFits(int batches, int moreBytes, int expected) throws IOException {
        assertThat(find(batches * BATCH_BYTES + moreBytes))
                .isEqualTo(new BatchRegion(0, expected * BATCH_BYTES, 0, expected));
    }

    @Test
    void batchThatDoesNotFitIsNotVerified() throws IOException {
        find(2 * BATCH_BYTES + 100);
        assertThat(readTo).isBetween(2L * BATCH_BYTES, 2L * BATCH_BYTES + 100);
    }

    @Test
    void damageInTheLastByteIsFoundAfterASoundRead() throws IOException {
        assertThat(find(2 * BATCH_BYTES).nextOffset()).isEqualTo(2);
        bytes.put(2 * BATCH_BYTES - 1, (byte) 1);
        assertThat(find(2 * BATCH_BYTES).nextOffset()).isEqualTo(1);
    }
}
