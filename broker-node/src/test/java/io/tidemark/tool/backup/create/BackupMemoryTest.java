package io.tidemark.tool.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.io.ByteSource;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.PartitionId;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.PackRanges;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.Pruner;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the heap of {@code backup create --every 5m --keep} after a day and after a month. Each earlier backup has added a
 * piece to each of 9,000 partitions. The catalogs that a run loads are real, and the old packs exist only in listings.
 */
@Tag("long")
class BackupMemoryTest {
    private static final int PARTITIONS = 9_000;
    private static final int DAY = 288;
    private static final int MONTH = 30 * DAY;
    private static final long EVERY_MS = 300_000;

    /** Pieces of this size are too large to be joined. */
    private static final int PIECE_BYTES = 80_000;

    private static final int PIECES_IN_A_PACK = 100;
    private static final int PACKS_IN_A_RUN = PARTITIONS / PIECES_IN_A_PACK;

    @TempDir
    private Path root;

    @Test
    void monthOfBackupsKeepsNoPieceOnTheHeap() throws IOException {
        long day = new History(DAY).heapOfNextBackups();
        long month = new History(MONTH).heapOfNextBackups();
        System.out.printf("live heap: %d MB after a day, %d MB after a month%n", day >> 20, month >> 20);

        long morePieces = (long) (MONTH - DAY) * PARTITIONS;
        assertThat(month - day).as("the growth in bytes; a piece takes ten").isLessThan(morePieces / 4);
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** A store with this many backups. It measures the heap after each listing of all files, and each written catalog. */
    private final class History implements Store {
        private final int count;
        private final ScriptedCluster cluster = new ScriptedCluster();
        private final List<ScriptedCluster.Log> logs = new ArrayList<>();
        private final Store large;
        private final MemoryStore small = new MemoryStore();
        private final Set<String> largeNames = new HashSet<>();
        private boolean measures;
        private long mostHeap;

        History(int count) throws IOException {
            this.count = count;
            this.large =
                    Store.open(Files.createDirectory(root.resolve("" + count)).toString());
            cluster.sizes = new Sizes(1 << 20, 4 << 20, 8 << 20, 64 << 20, 1 << 20, 2, Long.MAX_VALUE, 2_000);
            for (int i = 0; i < PARTITIONS; i++) {
                logs.add(cluster.topic("t" + i).skipTo(count));
            }
            cluster.sleep(count * EVERY_MS);
            writeCatalogs();
        }

        /** Commands read only the heads of the catalogs in the middle, so those have a single partition. */
        private void writeCatalogs() throws IOException {
            Backups backups = new Backups(this);
            NavigableMap<Integer, String> runs = new TreeMap<>();
            IntStream.range(0, count).forEach(i -> runs.put(i * PACKS_IN_A_RUN + 1, run(i)));
            Map<PartitionId, PackRanges> pieces = new HashMap<>();
            List<Contents.Topic> topics = new ArrayList<>();
            for (List<ScriptedCluster.Log> sharing : Lists.partition(logs, PIECES_IN_A_PACK)) {
                PackRanges all = pieces(count, pieces.size() / PIECES_IN_A_PACK + 1, PACKS_IN_A_RUN);
                for (ScriptedCluster.Log log : sharing) {
                    Contents.Log copy = new Contents.Log(0, count, 0, List.of(new Contents.Epoch(0, 0)), 0, 0, 0, "");
                    topics.add(new Contents.Topic(
                            "t" + pieces.size(),
                            log.id.topicId().toString(),
                            false,
                            1,
                            Map.of(),
                            List.of(copy),
                            List.of()));
                    pieces.put(log.id, all);
                }
            }
            Contents contents = new Contents(Map.of(), topics, List.of(), List.of(), List.of(), List.of());
            Catalog parent = null;
            for (int i = 0; i < count; i++) {
                Catalog catalog = i < 2 || i == count - 1
                        ? new Catalog(summary(i), contents, pieces, runs, 0)
                        : new Catalog(
                                summary(i),
                                Contents.EMPTY,
                                Map.of(logs.get(0).id, pieces(PACKS_IN_A_RUN, i * PACKS_IN_A_RUN + 1, 1)),
                                runs,
                                0);
                backups.write(catalog, i == count - 1 ? null : parent);
                parent = catalog;
            }
        }

        private static PackRanges pieces(int pieces, int firstPack, int step) {
            PackRanges all = PackRanges.NONE;
            for (int i = 0; i < pieces; i++) {
                all = all.plus(new PackRange(firstPack + i * step, 50 * PIECE_BYTES, PIECE_BYTES, i, i + 1));
            }
            return all;
        }

        private static String run(int backup) {
            return String.format("a%015x", backup);
        }

        private Summary summary(int backup) {
            return new Summary(
                    BackupListing.id(backup + 1, run(backup)),
                    cluster.clusterId(),
                    cluster.image(0).historyId(),
                    backup * EVERY_MS,
                    false,
                    true,
                    true,
                    0,
                    PARTITIONS,
                    PARTITIONS,
                    PARTITIONS,
                    0,
                    0,
                    List.of());
        }

        /** The first run writes a delta, and the second a full catalog. Then the oldest backup is pruned. */
        long heapOfNextBackups() throws IOException {
            long before = liveHeap();
            measures = true;
            Backups backups = new Backups(this);
            for (int run = 1; run <= 2; run++) {
                logs.forEach(log -> log.append(1));
                Summary backup = cluster.backUp(backups);
                assertThat(backup.complete()).isTrue();
                assertThat(backup.bytes()).isGreaterThan((long) count * PARTITIONS * PIECE_BYTES);
            }
            assertThat(new Pruner(backups, cluster, cluster.notes::add)
                            .prune(EVERY_MS)
                            .deleted())
                    .containsExactly(summary(0).id());
            assertThat(cluster.notes).isEmpty();
            return mostHeap - before;
        }

        private void measure() {
            mostHeap = measures ? Math.max(mostHeap, liveHeap()) : 0;
        }

        private Store of(String name) {
            return largeNames.contains(name) ? large : small;
        }

        @Override
        public String location() {
            return "history";
        }

        @Override
        public void put(String name, ByteBuffer content) throws StoreException {
            small.put(name, content);
        }

        @Override
        public void put(String name, ByteSource content) throws IOException {
            if (name.endsWith(".full")) {
                largeNames.add(name);
            }
            of(name).put(name, content);
            measure();
        }

        @Override
        public ByteBuffer get(String name, long position, int length) throws StoreException {
            return of(name).get(name, position, length);
        }

        @Override
        public List<Entry> list(String folder) throws StoreException {
            List<Entry> all = new ArrayList<>();
            list(folder, all::add);
            return all;
        }

        @Override
        public void list(String folder, Consumer<Entry> each) throws StoreException {
            small.list(folder, each);
            large.list(folder, each);
            for (int i = 0; i < count && folder.isEmpty(); i++) {
                String run = run(i);
                for (int pack = 1; pack <= PACKS_IN_A_RUN; pack++) {
                    each.accept(new Entry(
                            BackupListing.pack(i * PACKS_IN_A_RUN + pack, run), PIECES_IN_A_PACK * PIECE_BYTES));
                }
            }
            if (folder.isEmpty()) {
                measure();
            }
        }

        @Override
        public void delete(String name) throws StoreException {
            of(name).delete(name);
        }
    }
}
