package io.tidemark.broker.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.Removables;
import io.tidemark.common.store.Store;
import io.tidemark.model.Check;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class RemoteFormatTest {
    static final RemoteSizes SIZES = new RemoteSizes(2_000, 300, 4);
    static final Manifest.Topic TOPIC = new Manifest.Topic("orders", 6, 3, false, Map.of("retention.ms", "-1"));
    private static final AbortedTransaction ABORTED = new AbortedTransaction(7, 3, 900, 901, -1);

    private interface Reader {
        Object read(ByteBuffer bytes) throws IOException;
    }

    /** Returns an object with one batch for each offset. */
    static ObjectWriter.Written object(long commit, long first, long end) {
        ObjectWriter writer = new ObjectWriter(SIZES, first, 0);
        for (long offset = first; offset < end; offset++) {
            writer.append(Batches.batch(offset, 1, 1, 1_000 + offset), 0);
        }
        return writer.finish(RemoteName.object(commit, first), List.of(ABORTED), 5);
    }

    static ByteBuffer footerOf(ObjectWriter.Written written) {
        return written.content()
                .slice(written.object().bytes(), written.object().footerBytes());
    }

    /** Returns a manifest with one page and three objects of its own. */
    static ManifestEdit.Result sample() {
        ManifestEdit edit = new ManifestEdit(0);
        IntStream.range(0, 5).forEach(i -> edit.append(object(1, i, i + 1).object()));
        ProducerStates producers = new ProducerStates();
        producers.append(new BatchHeader(4, 70, 1, (byte) 2, 0, (short) 0, 0, 9, 9, 7, (short) 1, 0, 1));
        edit.endsWith(producers, EpochHistory.of(0, 0, 1, 2, 4, 5));
        edit.compacted(new Compacted(3, new Settlement(2, 1), 4, -1, new Removables(5, 6, 7, 8)));
        return edit.finish(1, 4, new Random(1)::nextLong, TOPIC, 99, SIZES);
    }

    private static void refusesEveryFlipAndCut(ByteBuffer file, Object value, Reader reader) throws IOException {
        assertThat(reader.read(file)).isEqualTo(value);
        for (int i = 0; i < file.limit(); i++) {
            ByteBuffer flipped = ByteBuffer.allocate(file.limit()).put(0, file, 0, file.limit());
            flipped.put(i, (byte) (file.get(i) ^ 1 << i % 8));
            for (ByteBuffer damaged : List.of(flipped, file.slice(0, i))) {
                assertThatThrownBy(() -> reader.read(damaged)).isInstanceOf(DamagedFileException.class);
            }
        }
    }

    /** G2.20. A page has two objects, and the first objects were uploaded under a clock far ahead. */
    @ParameterizedTest
    @CsvSource({"1, 1", "4, 4", "5, 6", "9, 9"})
    void objectFromTheFutureArrivedNoLaterThanTheNextOneThatIsKnown(int fromFuture, int next) {
        long nowMs = 1_800_000_000_000L;
        ManifestEdit edit = new ManifestEdit(0);
        for (int i = 0; i < 11; i++) {
            long arrivedMs = i < fromFuture ? 2 * nowMs : nowMs - 100 + i;
            edit.append(new RemoteObject(RemoteName.object(1, i), i, i + 1, 1, 1, arrivedMs, 1, 1));
        }
        ManifestEdit.Result result = edit.finish(1, 4, new Random(1)::nextLong, TOPIC, 99, SIZES);
        List<RemoteObject> page = result.pages().get(0).objects();

        assertThat(result.manifest().arrivedMs(page.get(0), page, nowMs)).isEqualTo(nowMs - 100 + next);
        assertThat(result.manifest().arrivedMs(page.get(0), page, 2 * nowMs)).isEqualTo(2 * nowMs);
        assertThat(result.manifest().arrivedMs(page.get(0), page, 5))
                .as("all from the future")
                .isEqualTo(2 * nowMs);
    }

    @Test
    void filesComeBackOrAreRefused() throws IOException {
        Manifest manifest = sample().manifest();
        ManifestPage page = sample().pages().get(0);
        ObjectWriter.Written written = object(1, 10, 20);
        Footer.Block block = written.footer().blocks().get(1);

        refusesEveryFlipAndCut(manifest.write(), manifest, bytes -> Manifest.read(manifest.name(), bytes));
        refusesEveryFlipAndCut(page.write(), page, bytes -> ManifestPage.read(page.ref(), bytes));
        refusesEveryFlipAndCut(footerOf(written), written.footer(), bytes -> Footer.read(written.object(), bytes));
        refusesEveryFlipAndCut(written.content().slice(block.position(), block.bytes()), block, bytes -> {
            block.check(written.object().name(), bytes);
            return block;
        });
        assertThatThrownBy(() -> Manifest.read(RemoteName.manifest(2, 0), manifest.write()))
                .as("another file's content")
                .isInstanceOf(DamagedFileException.class);
    }

    /** Stores keep these bytes for years, so a change needs a new version. */
    @Test
    void bytesOfVersionOneStay() {
        assertThat(Stream.of(
                                sample().manifest().write(),
                                sample().pages().get(0).write(),
                                footerOf(object(1, 10, 20)))
                        .map(file -> HexFormat.of().toHexDigits(file.getLong(file.limit() - Long.BYTES))))
                .as("the lengths and checksums")
                .containsExactly("000002161cedd27b", "0000008d90e2c0bd", "000000c966275b31");
    }

    @Test
    void largeBatchHasItsOwnBlock() {
        ObjectWriter writer = new ObjectWriter(SIZES, 0, 0);
        assertThat(writer.fits(1 << 20)).isTrue();
        writer.append(Batches.batch(0, 1, 1, 9_000), 0);
        writer.append(Batches.batch(1, 1, 200, 10), 0);
        assertThat(writer.fits(BatchHeader.SIZE)).isFalse();
        writer.append(Batches.batch(201, 1, 1, 20), 0);
        writer.append(Batches.batch(202, 1, 1, 30), 0);

        ObjectWriter.Written written = writer.finish(RemoteName.object(1, 1), List.of(), 5);

        assertThat(written.footer().blocks()).extracting(TierSpan::end).containsExactly(1L, 201L, 203L);
        assertThat(written.object().agesFromMs()).isEqualTo(9_000);
    }

    @Test
    void everyClusterIdGivesLegalPathsThatAreRecognized() {
        RemoteName name = RemoteName.object(17, -1);
        for (String cluster : List.of("-q1_", "..", "a/../b:c@d+=", "x".repeat(249))) {
            RemoteFolder folder = new RemoteFolder(cluster, new PartitionId(new TopicId(-1, 2), 12));
            String path = folder.path(name);
            assertThat(path).matches(Store::isName).endsWith("/12/objects/0000000000000000017-ffffffffffffffff");
            assertThat(RemoteFolder.of(path).orElseThrow().nameOf(path)).contains(name);
            assertThat(folder.nameOf(path + ".copy")).isEmpty();
            assertThat(folder.nameOf(path.replace("/12/", "/120/"))).isEmpty();
            assertThat(RemoteFolder.of(path.replace("/12/", "/012/"))).isEmpty();
        }
    }

    @Test
    void commitRefusesAnObjectOfAnEarlierRound() {
        ManifestEdit edit = new ManifestEdit(0);
        edit.append(object(1, 0, 1).object());

        assertThatThrownBy(() -> edit.finish(2, 0, () -> 0, TOPIC, 0, SIZES)).isInstanceOf(Check.Violation.class);
    }

    @Test
    void editsAgreeWithAListAndDropExactlyTheUnreachableFiles() throws IOException {
        Random random = new Random(1);
        Map<RemoteName, ManifestPage> pages = new HashMap<>();
        ManifestPage.Source source =
                ref -> ManifestPage.read(ref, pages.get(ref.name()).write());
        List<RemoteObject> model = new ArrayList<>();
        Manifest manifest = new ManifestEdit(0)
                .finish(1, 0, random::nextLong, TOPIC, 0, SIZES)
                .manifest();
        Set<RemoteName> files = new HashSet<>(Set.of(manifest.name()));
        for (int commit = 2; commit < 600; commit++) {
            ManifestEdit edit = new ManifestEdit(manifest, source);
            int choice = random.nextInt(12);
            if (choice == 0) {
                long start = random.nextLong(manifest.start(), manifest.end() + 3);
                edit.dropBelow(start);
                model.removeIf(object -> object.end() <= start);
            } else if (choice < 3 && !model.isEmpty()) {
                int from = random.nextInt(model.size());
                List<RemoteObject> old = model.subList(from, Math.min(model.size(), from + 1 + random.nextInt(4)));
                RemoteObject merged =
                        object(commit, old.get(0).first(), old.getLast().end()).object();
                edit.replace(merged);
                old.clear();
                old.add(merged);
            } else {
                model.add(object(commit, manifest.end(), manifest.end() + 2).object());
                edit.append(model.getLast());
            }
            ManifestEdit.Result result = edit.finish(commit, 0, random::nextLong, TOPIC, 0, SIZES);
            manifest = result.manifest();
            result.pages().forEach(page -> pages.put(page.name(), page));
            Set<RemoteName> reachable = new HashSet<>(Set.of(manifest.name()));
            model.forEach(object -> reachable.add(object.name()));
            manifest.pages().forEach(page -> reachable.add(page.name()));
            files.addAll(reachable);
            result.dropped().forEach(files::remove);

            assertThat(files).isEqualTo(reachable);
            assertThat(manifest.allObjects(source)).isEqualTo(model);
            assertThat(manifest.objects()).hasSizeLessThanOrEqualTo(SIZES.manifestObjects());
            assertThat(manifest.bytes())
                    .isEqualTo(model.stream().mapToLong(RemoteObject::bytes).sum());
        }
        assertThat(pages).isNotEmpty();
    }
}
