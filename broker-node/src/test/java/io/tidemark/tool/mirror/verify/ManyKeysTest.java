package io.tidemark.tool.mirror.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.tidemark.node.ProcessStart;
import io.tidemark.server.SmallHeap;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A heap of 256 MB compares a compacted partition whose keys would take more than that. */
@Tag("long")
class ManyKeysTest {
    private static final int KEYS = 3_000_000;
    private static final int IN_A_BATCH = 10_000;

    @Test
    void allRecordsAreCompared(@TempDir Path folder) throws Exception {
        assertThat(SmallHeap.run(folder, Comparing.class).output()).contains(KEYS + " records are equal");
    }

    static final class Comparing {
        private Comparing() {}

        public static void main(String[] arguments) {
            ProcessStart.begin();
            var comparison = new PartitionComparison(new TopicPartition("t", 0), 0, KEYS, true);
            while (!comparison.isRead()) {
                FetchedBatches batch = batchAt(comparison.offset());
                comparison.compare(batch, batch);
                if (comparison.isRead()) {
                    comparison.endPass();
                }
            }
            System.out.println(comparison.difference().orElse(comparison.records() + " records are equal"));
        }

        private static FetchedBatches batchAt(long offset) {
            SimpleRecord[] records = LongStream.range(offset, offset + IN_A_BATCH)
                    .mapToObj(key -> new SimpleRecord(1, Longs.toByteArray(key), new byte[1]))
                    .toArray(SimpleRecord[]::new);
            MemoryRecords batch = MemoryRecords.withRecords(offset, Compression.NONE, 0, records);
            return FetchedBatches.of(new FetchResponseData.PartitionData().setRecords(batch), offset, false);
        }
    }
}
