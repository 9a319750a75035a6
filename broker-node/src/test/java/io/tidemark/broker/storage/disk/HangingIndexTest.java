package io.tidemark.broker.storage.disk;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the RocksDB index on a hanging disk does not block the indexes of other disks. */
@Tag("cluster")
class HangingIndexTest {
    private static final PartitionId LOG = new PartitionId(new TopicId(1, 1), 0);
    private static final SegmentSummary SUMMARY = new SegmentSummary(1000, 50, -1, 3);

    @TempDir
    Path root;

    private final RealDisk disk = new RealDisk();

    /** All databases of a process share RocksDB's threads, of which one flushes by default. */
    @Test
    void flushThatHangsOnOneDiskDelaysNoOther() throws IOException {
        RocksDbIndex index = RocksDbIndex.open(disk, root.resolve("a/index"));
        index.putSummary(LOG, 0, SUMMARY);
        RocksDbIndex other = RocksDbIndex.open(disk, root.resolve("b/index"));
        other.putSummary(LOG, 0, SUMMARY);
        int last = disk.list(root.resolve("a/index")).stream()
                .filter(name -> name.endsWith(".sst"))
                .mapToInt(name -> Integer.parseInt(name.replace(".sst", "")))
                .max()
                .orElseThrow();
        List<HangingFile> tables = new ArrayList<>();
        try {
            for (int number = last + 1; number < last + 5; number++) {
                tables.add(HangingFile.at(root.resolve("a/index/%06d.sst".formatted(number))));
            }
            Future<Void> hanging = flushBeside(index);
            await().during(Duration.ofMillis(300)).until(() -> !hanging.isDone());

            assertThat(flushBeside(other)).succeedsWithin(PATIENCE);
        } finally {
            for (HangingFile table : tables) {
                table.close();
            }
            other.close();
            index.close();
        }
    }

    private static Future<Void> flushBeside(RocksDbIndex index) {
        FutureTask<Void> flush = new FutureTask<>(() -> {
            index.flush();
            return null;
        });
        new Thread(flush).start();
        return flush;
    }
}
