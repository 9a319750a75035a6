package io.tidemark.tool.backup.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackBlock;
import io.tidemark.tool.backup.restore.RestoredTopic;
import io.tidemark.tool.backup.restore.TopicBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adopting, verifying and restoring choose among the manifests of a store. Each commit here adds ten offsets. */
@Tag("core")
class StoredPartitionTest {
    private static final RemoteSizes SIZES = new RemoteSizes(2_000, 300, 2);

    private final MemoryStore store = new MemoryStore();
    private final List<String> passedOver = new ArrayList<>();
    private RemoteFolder folder = new RemoteFolder("c", new PartitionId(new TopicId(1, 1), 0));
    private long counter;

    private Manifest commit(Manifest before, int leaderEpoch) throws IOException {
        long number = before == null ? 1 : before.name().commit() + 1;
        ObjectWriter writer = new ObjectWriter(SIZES, before == null ? 0 : before.end(), 2_000);
        for (int i = 0; i < 10; i++) {
            writer.append(
                    MemoryRecords.withRecords(writer.end(), Compression.NONE, 0, new SimpleRecord(1, new byte[8]))
                            .buffer(),
                    0);
        }
        ObjectWriter.Written written = writer.finish(RemoteName.object(number, ++counter), List.of(), 0);
        store.put(folder.path(written.object().name()), written.content());
        ManifestEdit edit =
                before == null ? new ManifestEdit(0) : new ManifestEdit(before, new RemoteFiles(store, folder));
        edit.append(written.object());
        ManifestEdit.Result result = edit.finish(
                number, leaderEpoch, () -> ++counter, new Manifest.Topic("t", 1, 1, false, Map.of()), counter, SIZES);
        for (var page : result.pages()) {
            store.put(folder.path(page.name()), page.write());
        }
        store.put(folder.path(result.manifest().name()), result.manifest().write());
        return result.manifest();
    }

    private StoredPartition listed() throws IOException {
        return StoredPartition.list(store, "c", folder.partition());
    }

    private void loseLastObject(Manifest manifest) throws IOException {
        store.delete(folder.path(
                Iterables.getLast(manifest.allObjects(listed().files)).name()));
    }

    @Test
    void roundInFlightIsNoReasonToAdopt() throws IOException {
        Manifest first = commit(null, 0);
        commit(first, 0);
        assertThat(listed().isAheadOf(first.pointer(0))).isFalse();
        assertThat(listed().isAheadOf(TierPointer.NONE)).isTrue();
        store.delete(folder.path(first.name()));
        assertThat(listed().isAheadOf(first.pointer(0))).isTrue();
    }

    @Test
    void adoptionTakesTheLaterLeadersManifestAndTheHighestNumber() throws IOException {
        Manifest first = commit(null, 0);
        Manifest ofSuccessor = commit(first, 1);
        commit(first, 0);
        loseLastObject(commit(ofSuccessor, 1));

        TierPointer adopted =
                listed().adoptable(first.pointer(7), passedOver::add).orElseThrow();

        assertThat(adopted.manifest()).isEqualTo(ofSuccessor.name().toString());
        assertThat(List.of(adopted.number(), adopted.localStart(), adopted.remoteEnd()))
                .containsExactly(3L, 7L, 20L);
        assertThat(passedOver).singleElement().asString().contains("offsets 20 to 29 is missing");
    }

    @Test
    void deadManifestIsNeverAdopted() throws IOException {
        Manifest first = commit(null, 0);
        loseLastObject(commit(commit(first, 0), 0));
        assertThat(listed().adoptable(first.pointer(0).emptied(), passedOver::add))
                .isEmpty();
    }

    @Test
    void failingStoreIsNotTakenForDamage() throws IOException {
        commit(null, 0);
        StoredPartition stored = listed();
        store.before((call, name) -> {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, "down");
        });
        assertThatThrownBy(() -> stored.adoptable(TierPointer.NONE, passedOver::add))
                .hasMessage("down");
    }

    @Test
    void verificationFollowsALeaderThatCommitsMeanwhile() throws IOException {
        Manifest first = commit(null, 0);
        Manifest second = commit(first, 0);
        commit(second, 0);

        PartitionCheck.Verdict verdict = new PartitionCheck(store, "c", folder.partition(), true, bytes -> {})
                .run(first.pointer(0), () -> Optional.of(second.pointer(0)));

        assertThat(verdict).isEqualTo(new PartitionCheck.Verdict(2, second.bytes(), 1, List.of()));
    }

    @Test
    void restoreContinuesAtAnyOffset() throws IOException {
        assertThat(commit(commit(commit(null, 0), 0), 0).pages()).isNotEmpty();
        TierArchive archive = TierArchive.find(store, null, Set.of()).orElseThrow();
        for (long from = 0; from <= 30; from++) {
            List<Long> offsets = new ArrayList<>();
            Archive.Reader reader = archive.read(archive.catalog(any -> true), folder.partition(), from);
            for (PackBlock block = reader.next(); block != null; block = reader.next()) {
                MemoryRecords.readableRecords(block.batches())
                        .records()
                        .forEach(record -> offsets.add(record.offset()));
            }
            assertThat(offsets).isEqualTo(LongStream.range(from, 30).boxed().toList());
        }
    }

    @Test
    void restoreNeedsRoomOnlyForTheLocalPartOfATieredTopic() throws IOException {
        long bytes = commit(null, 0).bytes();
        TopicBackup source = TopicBackup.of(
                        TierArchive.find(store, null, Set.of()).orElseThrow().catalog(any -> true), any -> true)
                .get(0);
        BiFunction<String, String, Long> room = (tiered, kept) -> new RestoredTopic(
                        source,
                        source.copy(
                                "t",
                                1,
                                Map.of(Tiering.ENABLE, tiered, "local.retention.bytes", kept, "segment.bytes", "100")),
                        List.of())
                .localBytes();

        assertThat(room.apply("true", "50")).isEqualTo(150);
        assertThat(List.of(room.apply("false", "50"), room.apply("true", "-2"), room.apply("true", "9000")))
                .containsOnly(bytes);
    }

    @Test
    void restoreKeepsNamesakesAndClustersApart() throws IOException {
        TopicId older = folder.partition().topicId();
        commit(null, 0);
        folder = new RemoteFolder("c", new PartitionId(new TopicId(2, 2), 0));
        commit(null, 0);
        folder = new RemoteFolder("d", new PartitionId(new TopicId(3, 3), 0));
        commit(null, 0);

        assertThatThrownBy(() -> TierArchive.find(store, null, Set.of())).hasMessageContaining("clusters c, d");
        Catalog catalog = TierArchive.find(store, "c", Set.of()).orElseThrow().catalog(any -> true);
        assertThat(catalog.contents().topics()).extracting(Contents.Topic::name).containsExactly("t", "t-" + older);
        Set<String> beingRestored = Set.of(folder.partition().topicId().toString());
        assertThat(TierArchive.find(store, null, beingRestored)
                        .orElseThrow()
                        .catalog(any -> true)
                        .summary())
                .isEqualTo(catalog.summary());
    }
}
