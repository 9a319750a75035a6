package io.tidemark.broker.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.CachedBlock;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.fuzz.Proportion;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.restore.TopicBackup;
import io.tidemark.tool.backup.tier.TierArchive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any content with right checksums is refused as damaged, or gives a value that can be written and read again, and that
 * brokers and restores can use.
 */
@Tag("cluster")
class RemoteFormatFuzzTest {
    private static final int BYTES_PER_BYTE = 200;
    private static final RemoteFolder FOLDER = new RemoteFolder("cluster", new PartitionId(new TopicId(1, 2), 0));
    private static final Manifest MANIFEST = RemoteFormatTest.sample().manifest();
    private static final ManifestPage PAGE = RemoteFormatTest.sample().pages().get(0);
    private static final RemoteName OBJECT = RemoteName.object(1, 1);

    /** An input for an object begins with its first offset, its end, and the size of its batches. */
    private static final int OBJECT_HEAD_BYTES = 18;

    private static final int BLOCK_ROW_BYTES = 36;

    private interface Reader<T> {
        T read(ByteBuffer bytes) throws IOException;
    }

    private static byte[] contentOf(ByteBuffer frame) {
        byte[] content = new byte[frame.limit() - 9];
        frame.get(1, content);
        return content;
    }

    /** Returns null if the content is refused. */
    private static <T> T refusedOrStable(
            RemoteName name, byte[] content, Reader<T> reader, Function<T, ByteBuffer> writer) throws Exception {
        AtomicReference<T> value = new AtomicReference<>();
        Proportion.hold(content.length, BYTES_PER_BYTE, () -> {
            try {
                value.set(reader.read(FileFrame.write(name, out -> out.write(content))));
            } catch (DamagedFileException refused) {
                return;
            }
            assertThat(reader.read(writer.apply(value.get()))).isEqualTo(value.get());
        });
        return value.get();
    }

    private static Manifest manifestOf(long start, ProducerStates producers, RemoteObject... objects) {
        ManifestEdit edit = new ManifestEdit(start);
        List.of(objects).forEach(edit::append);
        edit.endsWith(producers, EpochHistory.of(1, start));
        return edit.finish(1, 1, () -> 1, RemoteFormatTest.TOPIC, 0, RemoteFormatTest.SIZES)
                .manifest();
    }

    static Stream<byte[]> manifests() {
        ProducerStates inTransaction = new ProducerStates();
        inTransaction.append(BatchHeader.read(Batches.transactional(10, 1, 2, 7, 0, 0), 0));
        inTransaction.append(BatchHeader.read(Batches.transactional(12, 1, 2, 8, 0, 0), 0));
        return Stream.of(
                        MANIFEST,
                        manifestOf(7, new ProducerStates()),
                        manifestOf(
                                10,
                                inTransaction,
                                RemoteFormatTest.object(1, 10, 14).object()))
                .map(manifest -> contentOf(manifest.write()));
    }

    @MethodSource("manifests")
    @FuzzTest(maxDuration = "1m")
    void aManifest(byte[] content) throws Exception {
        Manifest manifest = refusedOrStable(
                MANIFEST.name(), content, bytes -> Manifest.read(MANIFEST.name(), bytes), Manifest::write);
        if (manifest != null) {
            continueFrom(manifest);
            Proportion.hold(BackupOrder.MAX_PARTITIONS, BYTES_PER_BYTE, () -> planRestore(manifest));
        }
    }

    /** Does what a leader does with the manifest of its last commit. */
    private static void continueFrom(Manifest manifest) throws IOException {
        TierPointer pointer = manifest.pointer(0);
        assertThat(List.of(0L, pointer.remoteStart(), pointer.localStart(), pointer.remoteEnd()))
                .isSorted();
        ManifestEdit edit = new ManifestEdit(manifest, ref -> ManifestPage.read(ref, PAGE.write()));
        try {
            edit.dropBelow(manifest.start() + (manifest.end() - manifest.start()) / 2);
        } catch (DamagedFileException anotherPage) {
            return;
        }
        Manifest next = edit.finish(2, 5, () -> 2, manifest.topic(), 0, RemoteFormatTest.SIZES)
                .manifest();
        assertThat(Manifest.read(next.name(), next.write())).isEqualTo(next);
    }

    private static void planRestore(Manifest manifest) throws IOException {
        MemoryStore store = new MemoryStore();
        store.put(FOLDER.path(PAGE.name()), PAGE.write());
        for (TopicBackup source : TopicBackup.of(archive(store, manifest).catalog(name -> true), name -> true)) {
            assertThat(source.copy("copy", 1, Map.of()).partitions()).isPositive();
        }
    }

    private static TierArchive archive(MemoryStore store, Manifest manifest) throws IOException {
        store.put(FOLDER.path(manifest.name()), manifest.write());
        return TierArchive.find(store, null, Set.of()).orElseThrow();
    }

    static Stream<byte[]> pages() {
        return Stream.of(contentOf(PAGE.write()));
    }

    @MethodSource("pages")
    @FuzzTest(maxDuration = "1m")
    void aPage(byte[] content) throws Exception {
        refusedOrStable(PAGE.name(), content, bytes -> ManifestPage.read(PAGE.ref(), bytes), ManifestPage::write);
    }

    static Stream<byte[]> objects() {
        ObjectWriter aborted = new ObjectWriter(RemoteFormatTest.SIZES, 0, 0);
        aborted.append(Batches.transactional(0, 1, 3, 7, 0, 0), 0);
        aborted.append(Batches.marker(3, 1, 7, 0, false, 0), 0);
        return Stream.of(
                        RemoteFormatTest.object(1, 0, 1),
                        RemoteFormatTest.object(1, 10, 20),
                        aborted.finish(OBJECT, List.of(new AbortedTransaction(7, 0, 3, 4, -1)), 0))
                .map(written -> {
                    RemoteObject object = written.object();
                    byte[] footer = contentOf(RemoteFormatTest.footerOf(written));
                    return ByteBuffer.allocate(OBJECT_HEAD_BYTES + object.bytes() + footer.length)
                            .putLong(object.first())
                            .putLong(object.end())
                            .putShort((short) object.bytes())
                            .put(written.content().slice(0, object.bytes()))
                            .put(footer)
                            .array();
                });
    }

    /** If the footer and the blocks pass the checks of {@code tier verify}, every reader gets all offsets. */
    @MethodSource("objects")
    @FuzzTest(maxDuration = "1m")
    void anObjectWithItsFooter(byte[] input) throws Exception {
        ByteBuffer head = ByteBuffer.wrap(input);
        int size = input.length < OBJECT_HEAD_BYTES ? 0 : head.getShort(16);
        if (size <= 0 || size > input.length - OBJECT_HEAD_BYTES) {
            return;
        }
        ByteBuffer batches = head.slice(OBJECT_HEAD_BYTES, size);
        byte[] content = Arrays.copyOfRange(input, OBJECT_HEAD_BYTES + size, input.length);
        mendChecksums(ByteBuffer.wrap(content), batches);
        ByteBuffer frame = FileFrame.write(OBJECT, out -> out.write(content));
        RemoteObject object = new RemoteObject(OBJECT, head.getLong(0), head.getLong(8), 0, 0, 0, size, frame.limit());
        ByteBuffer file = ByteBuffer.allocate(size + frame.limit())
                .put(batches)
                .put(frame)
                .flip();
        Proportion.hold(input.length, BYTES_PER_BYTE, () -> {
            Footer footer =
                    refusedOrStable(OBJECT, content, bytes -> Footer.read(object, bytes), read -> read.write(OBJECT));
            if (footer == null) {
                return;
            }
            MemoryStore store = new MemoryStore();
            store.put(FOLDER.path(OBJECT), file.duplicate());
            try {
                for (Footer.Block block : footer.blocks()) {
                    fetch(block, new RemoteFiles(store, FOLDER).block(object, block));
                }
            } catch (DamagedFileException refused) {
                return;
            }
            walk(object, file);
            restore(object, store);
        });
    }

    private static void mendChecksums(ByteBuffer footer, ByteBuffer batches) {
        int blocks = footer.limit() < Integer.BYTES ? 0 : footer.getInt();
        for (int i = 0; i < blocks && footer.remaining() >= BLOCK_ROW_BYTES; i++) {
            int position = footer.position(footer.position() + 3 * Long.BYTES).getInt();
            int bytes = footer.getInt();
            boolean inside = position >= 0 && bytes >= 0 && bytes <= batches.limit() - position;
            footer.putInt(inside ? Footer.Block.checksum(batches.slice(position, bytes)) : 0);
        }
    }

    private static void fetch(Footer.Block block, ByteBuffer batches) throws IOException {
        ReadResult result = new CachedBlock(block.first(), block.end(), batches)
                .read(block.first(), block.end(), 1 << 20, true, false);
        assertThat(result)
                .isInstanceOfSatisfying(
                        ReadResult.Slice.class,
                        slice -> assertThat(slice.nextOffset()).isEqualTo(block.end()));
    }

    /** Reads as compaction does. */
    private static void walk(RemoteObject object, ByteBuffer file) throws IOException {
        ObjectCursor cursor = new ObjectCursor(object);
        long end = object.first();
        while (end < object.end()) {
            ObjectCursor.Range range = cursor.needs();
            if (range != null) {
                cursor.give(file.slice(range.position(), range.length()));
            } else {
                end = cursor.next().nextOffset();
            }
        }
        assertThat(cursor.next()).isNull();
    }

    /** Continues a restore at the last offset. */
    private static void restore(RemoteObject object, MemoryStore store) throws IOException {
        TierArchive archive = archive(store, manifestOf(object.first(), new ProducerStates(), object));
        Archive.Reader reader = archive.read(archive.catalog(name -> true), FOLDER.partition(), object.end() - 1);
        assertThat(BatchHeader.read(reader.next().batches(), 0).nextOffset()).isEqualTo(object.end());
        assertThat(reader.next()).isNull();
    }
}
