package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.controllers.link.EntryAt;
import io.tidemark.broker.controllers.link.MetadataListener.IndexedEntry;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Decides which data may be used with which controllers. Recoveries are written as ID@INDEX, oldest first, joined by +.
 */
@Tag("core")
class KnownMetadataTest {
    @TempDir
    private Path directory;

    private KnownMetadata known() throws IOException {
        return KnownMetadata.read(directory);
    }

    private static Recovery recovery(String text) {
        Recovery last = Recovery.NONE;
        for (String one : text == null ? new String[0] : text.split("\\+")) {
            String[] parts = one.split("@");
            last = new Recovery(parts[0], Long.parseLong(parts[1]), last.all());
        }
        return last;
    }

    private static void told(KnownMetadata known, long index, int content) throws IOException {
        known.told(entry(index, content));
        known.keep();
    }

    private static IndexedEntry entry(long index, int content) {
        return new IndexedEntry(index, null, new byte[] {(byte) content});
    }

    private static EntryAt at(EntryAt.State state, int content) {
        return new EntryAt(state, state == EntryAt.State.THERE ? new byte[] {(byte) content} : null);
    }

    /** A rename of an unsynced file can leave an empty one after a loss of power, without the history id. */
    @Test
    void everyWriteIsSyncedWithItsDirectory(@TempDir Path scratch) throws IOException {
        KnownMetadata known = known();
        Path events = scratch.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            known.told(entry(300, 7));
            known.keep();
            known.keep();
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> event.<String>getValue("path"))
                .filteredOn(path -> path != null && path.startsWith(directory.toString()))
                .containsExactly(directory.resolve("metadata.known.tmp").toString(), directory.toString());
    }

    /** The length alone looks correct again once restored controllers have written as many entries as were lost. */
    @Test
    void contentOfTheLastEntryRevealsRestoredControllers() throws IOException {
        assertThat(known().last().index()).isEqualTo(-1);
        told(known(), 300, 7);
        KnownMetadata known = known();
        KnownMetadata.LastEntry last = known.last();
        assertThat(last.index()).isEqualTo(300);
        assertThat(last.compare(at(EntryAt.State.THERE, 7))).isEqualTo(KnownMetadata.SameEntry.YES);
        assertThat(last.compare(at(EntryAt.State.THERE, 8))).isEqualTo(KnownMetadata.SameEntry.NO);
        assertThat(last.compare(at(EntryAt.State.BEYOND_END, 0))).isEqualTo(KnownMetadata.SameEntry.NO);
        assertThat(last.compare(at(EntryAt.State.UNKNOWN, 0))).isEqualTo(KnownMetadata.SameEntry.UNKNOWN);

        known.told(entry(400, 9));
        assertThat(last.compare(at(EntryAt.State.THERE, 7)))
                .as("the answer is about the entry that was asked for")
                .isEqualTo(KnownMetadata.SameEntry.YES);
        assertThat(known.last().index()).as("also before it is kept").isEqualTo(400);
        assertThat(known.last().compare(at(EntryAt.State.THERE, 9))).isEqualTo(KnownMetadata.SameEntry.YES);
        assertThat(known().last().index()).isEqualTo(300);
    }

    @Test
    void hashThatLevelOneHasStoredApartIsRead() throws IOException {
        told(known(), 300, 7);
        Path file = directory.resolve("metadata.known");
        Files.writeString(
                directory.resolve("metadata.known.hash"),
                "300 " + known().last().hash() + "\n");

        Files.writeString(file, "recovery= index=300\n");
        assertThat(known().last().compare(at(EntryAt.State.THERE, 7))).isEqualTo(KnownMetadata.SameEntry.YES);

        Files.writeString(file, "recovery= index=400\n");
        assertThat(known().last().compare(at(EntryAt.State.THERE, 8)))
                .as("after release 0.1 has received more")
                .isEqualTo(KnownMetadata.SameEntry.UNKNOWN);
    }

    /** Otherwise the next start would find the entry of the new controllers, and follow them. */
    @Test
    void entriesOfAnotherHistoryAreForgotten() throws IOException {
        told(known(), 300, 7);
        KnownMetadata known = known();
        KnownMetadata.LastEntry last = known.last();
        told(known, 301, 8);
        known.refused(last);
        told(known, 302, 9);
        assertThat(known().last()).isEqualTo(last);
    }

    @Test
    void fileOfAnOlderVersionProvesNothing() throws IOException {
        Files.writeString(directory.resolve("metadata.known"), "recovery= index=300 history=00000000000000ff\n");
        assertThat(known().last().compare(at(EntryAt.State.THERE, 7))).isEqualTo(KnownMetadata.SameEntry.UNKNOWN);
        assertThat(known().last().compare(at(EntryAt.State.BEYOND_END, 0))).isEqualTo(KnownMetadata.SameEntry.NO);
    }

    @ParameterizedTest
    @CsvSource({
        // followed recovery, received index, controllers' recovery, last shared index (empty: the broker continues)
        ", 200, , ",
        ", 100, a@100, ",
        ", 101, a@100, 100",
        // The broker has followed the first recovery, or has not.
        ", 200, a@100+b@400, 100",
        ", 100, a@100+b@400, ",
        "a@100, 400, a@100+b@400, ",
        "a@100, 401, a@100+b@400, 400",
        // The second recovery used an older image than the first.
        ", 70, a@100+b@60, 60",
        "a@100, 70, a@100+b@60, 60",
        "a@100, 60, a@100+b@60, ",
        // Two recoveries from the same history: only one of them contains the changes in between.
        "a@100, 150, b@200, 100",
        "a@100, 100, b@200, ",
        "a@100+b@400, 450, a@100, 400",
        "a@100, 150, , 100",
    })
    void brokerContinuesIfItHasOnlySharedHistory(String followed, long index, String told, Long shared)
            throws IOException {
        KnownMetadata known = known();
        assertThat(known.problemWith(recovery(followed), -1)).isNull();
        told(known, index, 1);
        String problem = known().problemWith(recovery(told), -1);
        if (shared == null) {
            assertThat(problem).isNull();
            assertThat(known().problemWith(recovery(told), -1)).isNull();
        } else {
            assertThat(problem).contains("up to index " + index, "a snapshot at index " + shared + " and");
        }
    }

    @Test
    void fileOfAnOlderVersionIsRead() throws IOException {
        Files.writeString(directory.resolve("metadata.known"), "recovery=a index=300\n");
        assertThat(known().problemWith(new Recovery("a", 100), -1)).isNull();
        assertThat(known().problemWith(recovery("a@100+b@250"), -1)).contains("a snapshot at index 250");
        Files.writeString(directory.resolve("metadata.known"), "recovery=a index=300\n");
        assertThat(known().problemWith(new Recovery("b", 400), -1))
                .contains("these controllers have a different history");
        Files.writeString(directory.resolve("metadata.known"), "recovery= index=300\n");
        assertThat(known().problemWith(Recovery.NONE, -1)).isNull();
    }

    /** Bytes that are no text once made the start fail. */
    @Test
    void damagedFileCountsAsUnknown() throws IOException {
        for (byte[] content :
                List.of(new byte[0], new byte[40], new byte[] {-1, -2, 'x'}, "recovery=a@1 ind".getBytes(UTF_8))) {
            Files.write(directory.resolve("metadata.known"), content);
            assertThat(known().problemWith(recovery("b@2"), -1)).isNull();
        }
    }

    @Test
    void anotherHistoryIsNotFollowed() throws IOException {
        // An older version has not recorded the history, and an image without a history may be the broker's own.
        Files.writeString(directory.resolve("metadata.known"), "recovery= index=300\n");
        assertThat(known().problemWithHistory(0)).isNull();
        assertThat(known().problemWithHistory(-7)).isNull();
        assertThat(known().problemWithHistory(-7)).isNull();
        assertThat(known().problemWithHistory(0)).contains("have history 0000000000000000");
        assertThat(known().problemWithHistory(7))
                .contains(
                        "of history fffffffffffffff9",
                        "have history 0000000000000007: the controllers started with empty metadata");
        // The refused history does not replace the known one, and everything else is still known.
        assertThat(known().problemWithHistory(-7)).isNull();
        assertThat(known().problemWith(new Recovery("a", 299), -1)).contains("a snapshot at index 299");
        assertThat(known().problemWithHistory(7)).contains("have history 0000000000000007");
    }
}
