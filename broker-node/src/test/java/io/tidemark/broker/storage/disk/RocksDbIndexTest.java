package io.tidemark.broker.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class RocksDbIndexTest {
    /** Neighbours in key order; the negative topic id checks that keys are compared as unsigned bytes. */
    private static final PartitionId BEFORE = new PartitionId(new TopicId(-1, 5), 0);

    private static final PartitionId LOG = new PartitionId(new TopicId(-1, 5), 1);
    private static final PartitionId AFTER = new PartitionId(new TopicId(-1, 5), 2);
    private static final SegmentSummary SUMMARY = new SegmentSummary(1000, 50, -1, 3);

    @TempDir
    Path root;

    private final RealDisk disk = new RealDisk();
    private RocksDbIndex index;

    @BeforeEach
    void open() throws IOException {
        index = RocksDbIndex.open(disk, root.resolve("a/index"));
        for (PartitionId log : List.of(BEFORE, LOG, AFTER)) {
            index.put(log, 0, List.of(entry(0), entry(10), entry(20)));
            index.put(log, 30, List.of(entry(30), entry(40)));
            index.putSummary(log, 0, SUMMARY);
            index.putSummary(log, 30, SUMMARY);
            index.putSnapshot(log, 30, new byte[] {1});
            index.putSnapshot(log, 40, new byte[] {2});
            index.putAborted(log, List.of(aborted(10), aborted(20), aborted(30)));
        }
    }

    @AfterEach
    void close() {
        index.close();
    }

    @Test
    void disksShareOneCacheAndLimitTheirLogs() throws IOException {
        RocksDbIndex.open(disk, root.resolve("b/index")).close();
        index.close();
        List<String> caches = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            List<String> options = Files.readAllLines(root.resolve(name).resolve("index/LOG"));
            assertThat(options).anyMatch(line -> line.endsWith("max_log_file_size: 1048576"));
            options.stream().filter(line -> line.contains(" block_cache: 0x")).forEach(caches::add);
        }
        assertThat(caches).hasSize(2).containsOnly(caches.get(0));
    }

    private static IndexEntry entry(long offset) {
        return new IndexEntry(offset, (int) offset * 7, offset - 1);
    }

    private long[] offsets(PartitionId log, long base) throws IOException {
        return index.entries(log, base).stream().mapToLong(IndexEntry::offset).toArray();
    }

    private void othersAreWhole() throws IOException {
        for (PartitionId log : List.of(BEFORE, AFTER)) {
            assertThat(offsets(log, 0)).containsExactly(0, 10, 20);
            assertThat(offsets(log, 30)).containsExactly(30, 40);
            assertThat(index.summary(log, 30)).contains(SUMMARY);
            assertThat(index.newestSnapshot(log, 99)).isPresent();
        }
    }

    private static AbortedTransaction aborted(long marker) {
        return new AbortedTransaction(7, marker - 3, marker, marker - 2, marker - 10);
    }

    /** T3.15. */
    @Test
    void abortedTransactionsAreFoundAndDeletedByTheirMarkers() throws IOException {
        assertThat(index.aborted(LOG, 11, Long.MAX_VALUE, 9)).containsExactly(aborted(20), aborted(30));
        assertThat(index.aborted(LOG, 10, 30, 9)).containsExactly(aborted(10), aborted(20));
        assertThat(index.aborted(LOG, 0, 99, 1)).containsExactly(aborted(10));
        index.deleteAborted(LOG, 20, Long.MAX_VALUE);
        assertThat(index.aborted(LOG, 0, 99, 9)).containsExactly(aborted(10));

        index.deleteLog(LOG);
        assertThat(index.aborted(LOG, 0, 99, 9)).isEmpty();
        index.keepOnly(Set.of(AFTER));
        assertThat(index.aborted(BEFORE, 0, 99, 9)).isEmpty();
        assertThat(index.aborted(AFTER, 0, 99, 9)).hasSize(3);
    }

    @Test
    void floorFindsEntriesWithinTheirSegmentOnly() throws IOException {
        assertThat(index.floor(LOG, 0, 0)).contains(entry(0));
        assertThat(index.floor(LOG, 0, 19)).contains(entry(10));
        assertThat(index.floor(LOG, 0, 99)).contains(entry(20));
        assertThat(index.floor(LOG, 30, 29)).isEmpty();
        assertThat(index.floor(LOG, 50, 60)).isEmpty();
        assertThat(index.entries(LOG, 0)).containsExactly(entry(0), entry(10), entry(20));
    }

    @Test
    void keepOnlyDeletesAllOtherLogs() throws IOException {
        index.keepOnly(Set.of(BEFORE, AFTER, new PartitionId(new TopicId(7, 7), 0)));
        othersAreWhole();
        assertThat(index.entries(LOG, 0)).isEmpty();
        assertThat(index.summary(LOG, 30)).isEmpty();
        assertThat(index.newestSnapshot(LOG, 99)).isEmpty();
        index.close();
        index = RocksDbIndex.open(disk, root.resolve("a/index"));
        assertThat(index.entries(LOG, 30)).as("without a further flush").isEmpty();
        othersAreWhole();
    }

    @Test
    void newestSnapshotAtOrBelowAnOffsetIsFound() throws IOException {
        assertThat(index.newestSnapshot(LOG, 29)).isEmpty();
        assertThat(index.newestSnapshot(LOG, 39).map(OffsetIndex.Snapshot::offset))
                .contains(30L);
        assertThat(index.newestSnapshot(LOG, 40).orElseThrow().states()).containsExactly(2);
        index.deleteSnapshots(LOG, 31, 41);
        assertThat(index.newestSnapshot(LOG, 99).map(OffsetIndex.Snapshot::offset))
                .contains(30L);
        index.deleteSnapshots(LOG, 0, 31);
        assertThat(index.newestSnapshot(LOG, 99)).isEmpty();
        othersAreWhole();
    }

    @Test
    void truncationDeletesEntriesAboveIt() throws IOException {
        index.truncate(LOG, 0, 15);
        assertThat(offsets(LOG, 0)).containsExactly(0, 10);
        assertThat(offsets(LOG, 30)).isEmpty();
        assertThat(index.summary(LOG, 0)).isEmpty();
        assertThat(index.summary(LOG, 30)).isEmpty();
        othersAreWhole();
    }

    @Test
    void aDeletedSegmentOrLogLeavesItsNeighbours() throws IOException {
        index.deleteSegment(LOG, 0);
        assertThat(offsets(LOG, 0)).isEmpty();
        assertThat(index.summary(LOG, 0)).isEmpty();
        assertThat(offsets(LOG, 30)).containsExactly(30, 40);
        index.deleteLog(LOG);
        assertThat(offsets(LOG, 30)).isEmpty();
        assertThat(index.summary(LOG, 30)).isEmpty();
        assertThat(index.newestSnapshot(LOG, 99)).isEmpty();
        othersAreWhole();
    }

    @Test
    void flushedEntriesSurviveReopening() throws IOException {
        index.flush();
        index.put(LOG, 30, List.of(entry(50)));
        index.close();
        index = RocksDbIndex.open(disk, root.resolve("a/index"));
        assertThat(index.entries(LOG, 30)).containsExactly(entry(30), entry(40));
        assertThat(index.summary(LOG, 0)).contains(SUMMARY);
    }

    @Test
    void unreadableIndexIsReplaced() throws IOException {
        index.close();
        Files.writeString(root.resolve("a/index/CURRENT"), "nonsense\n");
        index = RocksDbIndex.open(disk, root.resolve("a/index"));
        assertThat(index.entries(LOG, 0)).isEmpty();
        index.put(LOG, 0, List.of(entry(5)));
        assertThat(offsets(LOG, 0)).containsExactly(5);
    }

    /**
     * RocksDB finds damage only when it reads a block. Without a new index, the broker would fail with a log that it
     * cannot read.
     */
    @Test
    void damageFoundInUseReplacesTheIndex() throws IOException {
        index.flush();
        index.close();
        Path directory = root.resolve("a/index");
        for (String name : disk.list(directory)) {
            if (name.endsWith(".sst")) {
                byte[] bytes = Files.readAllBytes(directory.resolve(name));
                bytes[10] ^= 1;
                Files.write(directory.resolve(name), bytes);
            }
        }
        index = RocksDbIndex.open(disk, directory);
        assertThat(index.entries(LOG, 0)).isEmpty();
        index.put(LOG, 0, List.of(entry(5)));
        index.flush();
        assertThat(offsets(LOG, 0)).containsExactly(5);
        assertThat(index.newestSnapshot(LOG, 99)).isEmpty();
    }
}
