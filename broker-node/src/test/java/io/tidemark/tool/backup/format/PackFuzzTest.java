package io.tidemark.tool.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.fuzz.Proportion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any pack with right checksums is refused as damaged, or gives whole batches with exactly the offsets of its piece. If
 * {@code backup verify} accepts it, a restore can also continue in its middle. An input has a byte for the end of the piece,
 * one for the offset to continue at, and then the blocks.
 */
@Tag("core")
class PackFuzzTest {
    /** A piece that ends inside a batch has it unpacked, up to 32 MiB, and built again. */
    private static final int MOST_UNPACKED = 32 << 20;

    private static final int TIMES_MOST_UNPACKED = 16;
    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);

    static Stream<byte[]> packs() {
        ByteBuffer transaction =
                Batches.together(Batches.transactional(2, 1, 3, 7, 0, 0), Batches.marker(5, 1, 7, 0, true, 0));
        List<PackBlock> blocks = List.of(
                new PackBlock(PARTITION, 0, 2, 1, Batches.batch(0, 0, 2, 0)),
                new PackBlock(PARTITION, 2, 6, 5, transaction),
                new PackBlock(PARTITION, 6, 9, 8, Batches.compressed(6, 2, 3, 6)));
        return Stream.of(
                input(9, 5, blocks), input(8, 0, blocks), input(4, 2, blocks), input(1, 0, blocks.subList(0, 1)));
    }

    private static byte[] input(int end, int from, List<PackBlock> blocks) {
        ByteBuffer input = ByteBuffer.allocate(
                2 + blocks.stream().mapToInt(PackBlock::size).sum());
        input.put((byte) end).put((byte) from);
        blocks.forEach(block -> block.writeTo(input));
        return input.array();
    }

    @MethodSource("packs")
    @FuzzTest(maxDuration = "1m")
    void aPack(byte[] input) throws Exception {
        if (input.length < 2 || input[0] <= 0) {
            return;
        }
        ByteBuffer pack = ByteBuffer.wrap(Arrays.copyOfRange(input, 2, input.length));
        mendChecksums(pack);
        PackRange piece = new PackRange(1, 0, pack.limit(), 0, input[0]);
        Catalog catalog = new Catalog(
                null,
                Contents.EMPTY,
                Map.of(PARTITION, PackRanges.NONE.plus(piece)),
                new TreeMap<>(Map.of(1, "0".repeat(16))),
                0);
        Backups backups = new Backups(new MemoryStore());
        backups.store().put(catalog.pack(1), pack);
        Proportion.hold(MOST_UNPACKED, TIMES_MOST_UNPACKED, () -> {
            try {
                backups.check(catalog, PARTITION, piece);
            } catch (BackupException.Damaged refused) {
                return;
            }
            for (long from : List.of(0, Math.floorMod(input[1], input[0]))) {
                assertThat(endOfBatches(backups.read(catalog, PARTITION, from), from))
                        .isEqualTo(piece.end());
            }
        });
    }

    private static void mendChecksums(ByteBuffer pack) {
        int at = 0;
        while (pack.limit() - at >= PackBlock.HEADER_BYTES) {
            int size = pack.getInt(at + Integer.BYTES);
            if (size < PackBlock.HEADER_BYTES || size > pack.limit() - at) {
                return;
            }
            pack.putInt(at, PackBlock.checksum(pack.slice(at + Integer.BYTES, size - Integer.BYTES)));
            at += size;
        }
    }

    /** Checks that the first batch has the offset {@code from}, and that each other one follows the one before. */
    private static long endOfBatches(BlockReader reader, long from) throws IOException {
        long end = -1;
        for (PackBlock block = reader.next(); block != null; block = reader.next()) {
            int at = 0;
            while (at < block.batches().limit()) {
                BatchHeader batch = BatchHeader.read(block.batches(), at);
                assertThat(batch.isPlausible()).isTrue();
                if (end < 0) {
                    assertThat(from).isBetween(batch.baseOffset(), batch.lastOffset());
                } else {
                    assertThat(batch.baseOffset()).isEqualTo(end);
                }
                end = batch.nextOffset();
                at += batch.sizeInBytes();
            }
            assertThat(at).isEqualTo(block.batches().limit());
            assertThat(end).isEqualTo(block.end());
        }
        return end;
    }
}
