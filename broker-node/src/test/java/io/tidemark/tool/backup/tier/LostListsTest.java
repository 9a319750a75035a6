package io.tidemark.tool.backup.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rebuilds the manifest and the pages of a stored log (H24). */
@Tag("core")
class LostListsTest extends StoredTransactions {
    /** The clock of the machine that runs the command must not matter (R3.18). */
    private static final long WRONG_CLOCK_MS = 4_000_000_000_000L;

    private TierPointer pointer;
    private List<RemoteObject> objects;
    private Map<Long, ControlRecordType> outcomes;

    @BeforeEach
    void upload() throws IOException {
        write();
        pointer = manifest.pointer(END);
        objects = manifest.allObjects(files);
        outcomes = outcomes(pointer);
    }

    private void lose(RemoteName file) throws IOException {
        store.delete(folder.path(file));
    }

    private LostLists find() throws IOException {
        return LostLists.find(
                StoredPartition.list(store, "c", folder.partition()),
                pointer,
                () -> new LostLists.Topic("t", 1, 1, Map.of()),
                WRONG_CLOCK_MS,
                bytes -> {});
    }

    private Manifest rebuild() throws IOException {
        TierPointer next = find().replace(pointer, random::nextLong);
        return files.manifest(RemoteName.parse(next.manifest()).orElseThrow());
    }

    /** Leaves an object without records, as a round of compaction does that is never committed. */
    private void leave(long commit, long first, long end) throws IOException {
        ObjectWriter writer = new ObjectWriter(SIZES, first, 0);
        writer.append(BatchBuilder.empty(first, end, EPOCHS.epochAt(first)), 0);
        ObjectWriter.Written written = writer.finish(RemoteName.object(commit, random.nextLong()), List.of(), 0);
        files.put(written.object().name(), written.content());
    }

    @Test
    void rebuiltManifestHasTheObjectsProducersAndEpochsOfTheLostOne() throws IOException {
        lose(manifest.name());

        Manifest rebuilt = rebuild();

        assertThat(rebuilt.allObjects(files)).isEqualTo(objects);
        assertThat(rebuilt.producers()).isEqualTo(manifest.producers());
        assertThat(rebuilt.epochs()).isEqualTo(EPOCHS);
        assertThat(rebuilt.pointer(END))
                .usingRecursiveComparison()
                .ignoringFields("number", "manifest")
                .isEqualTo(pointer);
    }

    /** G2.20: by their timestamps, retention would delete them at once. */
    @Test
    void objectsWithOldRecordsKeepTheirArrival() throws IOException {
        arrivedMs = 1_800_000_000_000L;
        upload();
        lose(manifest.name());

        assertThat(rebuild().allObjects(files))
                .extracting(RemoteObject::arrivedMs)
                .containsOnly(arrivedMs);
    }

    @Test
    void objectsOfFailedRoundsAreLeftOut() throws IOException {
        lose(manifest.name());
        for (int i = 0; i < 40; i++) {
            int first = 10 * random.nextInt(15);
            leave(random.nextInt(3), first, first + 10 * (1 + random.nextInt(6)));
        }

        assertThat(rebuild().allObjects(files)).isEqualTo(objects);
    }

    @Test
    void damagedPageIsListedAnewAndSoundOnesStay() throws IOException {
        ManifestPage.Ref page = manifest.pages().get(1);
        files.put(page.name(), ByteBuffer.allocate(100));
        leave(1, page.first(), page.end());

        assertThat(find().lost()).containsExactly(page.name().toString());
        Manifest rebuilt = rebuild();
        assertThat(rebuilt.allObjects(files)).isEqualTo(objects);
        assertThat(rebuilt.pages()).contains(manifest.pages().get(0)).doesNotContain(page);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4})
    void objectThatIsLostTooIsListedAsMissingAndCanBeSkipped(int index) throws IOException {
        RemoteObject lost = objects.get(index);
        lose(manifest.name());
        lose(lost.name());

        LostLists lists = find();
        assertThat(lists.exact()).isFalse();
        assertThat(lists.missing()).containsExactly(new LostRecords.Offsets(lost.first(), lost.end() - 1));

        TierPointer rebuilt = lists.replace(pointer, random::nextLong);
        assertThat(rebuilt.lastEpoch()).isEqualTo(pointer.lastEpoch());
        assertThat(LostRecords.find(store, "c", folder.partition(), rebuilt, END, bytes -> {})
                        .offsets())
                .isEqualTo(lists.missing());
    }

    @Test
    void damagedBlockKeepsItsObject() throws IOException {
        lose(manifest.name());
        flipBitAt(45);
        Manifest rebuilt = rebuild();
        flipBitAt(45);

        assertThat(outcomes(rebuilt.pointer(END))).isEqualTo(outcomes);
    }

    @Test
    void storeThatIsAheadOfTheMetadataOrDownIsLeftAlone() throws IOException {
        lose(manifest.name());
        store.before((call, name) -> {
            if (name.contains("objects/")) {
                throw new StoreException(StoreException.Kind.UNAVAILABLE, "down");
            }
        });
        assertThatThrownBy(this::find).hasMessage("down");

        store.before((call, name) -> {});
        leave(3, END, END + 10);
        assertThatThrownBy(this::find).hasMessageContaining("later commits");
    }

    @Test
    void gapIsSplitAtTheLocalStartSoThatTheLeaderCanUploadItsPart() throws IOException {
        pointer = manifest.pointer(60);
        lose(manifest.name());
        lose(objects.get(1).name());
        lose(objects.get(2).name());

        assertThat(find().missing()).containsExactly(new LostRecords.Offsets(30, 59), new LostRecords.Offsets(60, 89));
    }

    /** The last block has the markers of all producers. */
    @Test
    void damagedBlockLeavesNoEndedTransactionOpen() throws IOException {
        lose(manifest.name());
        flipBitAt(145);

        assertThat(rebuild().producers().oldestOpenTransaction()).isEmpty();
    }

    /** Compaction has replaced the first object, and its next commit has failed. Both steps have removed 100 bytes. */
    @Test
    void choiceIsInDoubtOnlyIfObjectsOfOtherSizesFitToo() {
        List<RemoteObject> found = new ArrayList<>(
                List.of(object(1, 0, 1_000), object(2, 0, 900), object(1, 30, 1_000), object(3, 30, 1_000)));
        assertThat(ObjectChain.choose(found, 0, 60, 1_900).fit()).isEqualTo(ObjectChain.Fit.ONLY);

        found.add(object(4, 30, 900));
        assertThat(ObjectChain.choose(found, 0, 60, 1_900).fit()).isEqualTo(ObjectChain.Fit.ONE_OF_SEVERAL);
    }

    private static RemoteObject object(long commit, long first, int bytes) {
        return new RemoteObject(RemoteName.object(commit, first), first, first + 30, 1, 1, 1, bytes, 50);
    }
}
