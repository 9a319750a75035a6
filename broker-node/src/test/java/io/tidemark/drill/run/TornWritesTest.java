package io.tidemark.drill.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.tidemark.quorum.files.Finding;
import io.tidemark.quorum.files.SegmentFile;
import io.tidemark.quorum.files.SegmentReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These tests take the unsynced bytes away themselves. {@link DisturbancesTest} has a real cut. */
@Tag("core")
class TornWritesTest {
    @TempDir
    Path disk;

    /** Returns the content of a file that had the text {@code written} before a cut, and has kept only {@code synced}. */
    private String afterCut(String written, String synced) throws IOException {
        Path file = Files.writeString(disk.resolve("log"), written);
        TornWrites writes = TornWrites.before(disk);
        Files.writeString(file, synced);
        List<Path> torn = writes.tear();
        String content = Files.readString(file);
        assertThat(torn).isEqualTo(content.equals(synced) ? List.of() : List.of(file));
        return content;
    }

    private static String zeros(int count) {
        return "\0".repeat(count);
    }

    @Test
    void shortWriteKeepsItsFirstHalf() throws IOException {
        assertThat(afterCut("synced" + "abcdef", "synced")).isEqualTo("synced" + "abc" + zeros(3));
    }

    @Test
    void longWriteEndsInItsFirstSector() throws IOException {
        String synced = "s".repeat(TornWrites.SECTOR + 12);
        assertThat(afterCut(synced + "u".repeat(10_000), synced)).isEqualTo(synced + "u".repeat(250) + zeros(250));
    }

    @Test
    void largeFileIsTornAtItsEnd() throws IOException {
        String synced = "s".repeat(5 << 20);
        assertThat(afterCut(synced + "abcd", synced).substring(synced.length() - 1))
                .isEqualTo("sab" + zeros(2));
    }

    @Test
    void writeIntoZerosIsTornToo() throws IOException {
        assertThat(afterCut("synced" + "abcd" + zeros(990), "synced" + zeros(994)))
                .isEqualTo("synced" + "ab" + zeros(992));
    }

    @Test
    void syncedDataStaysAsItIs() throws IOException {
        assertThat(afterCut("synced", "synced")).isEqualTo("synced");
        assertThat(afterCut("overwritten", "synced")).isEqualTo("synced");
        assertThat(afterCut("syn", "synced")).isEqualTo("synced");
    }

    @Test
    void fileWhoseNameWasLostIsNotTorn() throws IOException {
        Path former = Files.writeString(disk.resolve("former"), "old");
        Path replaced = Files.writeString(disk.resolve("checkpoint"), "old and new");
        Path lost = Files.writeString(disk.resolve("lost"), "new");
        TornWrites writes = TornWrites.before(disk);
        Files.move(former, replaced, StandardCopyOption.REPLACE_EXISTING);
        Files.delete(lost);

        assertThat(writes.tear()).isEmpty();
        assertThat(replaced).hasContent("old");
        assertThat(lost).doesNotExist();
    }

    @Test
    void openRaftLogGetsHalfOfAnotherEntryOnce() throws IOException {
        byte[] entries = Bytes.concat("RaftLog1".getBytes(US_ASCII), entry(1), entry(2));
        Path closed = Files.write(disk.resolve("log_1-2"), entries);
        Path open = Files.write(disk.resolve("log_inprogress_1"), Arrays.copyOf(entries, 4096));

        assertThat(TornWrites.tearNextEntry(disk)).containsExactly(open);
        assertThat(TornWrites.tearNextEntry(disk)).isEmpty();

        byte[] half = Arrays.copyOf(entry(2), entry(2).length / 2);
        assertThat(open).hasBinaryContent(Arrays.copyOf(Bytes.concat(entries, half), 4096));
        assertThat(closed).hasBinaryContent(entries);
        List<Finding> findings = new ArrayList<>();
        try (SegmentReader reader = new SegmentReader(SegmentFile.parse(open).orElseThrow(), findings::add)) {
            assertThat(List.of(reader.next().index(), reader.next().index())).containsExactly(1L, 2L);
            assertThat(reader.next()).isNull();
        }
        assertThat(findings).extracting(Finding::what).containsExactly("torn tail: the last write is incomplete");
    }

    private static byte[] entry(long index) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFromUtf8("x".repeat(70 * (int) index))))
                .build()
                .writeDelimitedTo(out);
        CRC32C checksum = new CRC32C();
        checksum.update(out.toByteArray());
        return Bytes.concat(out.toByteArray(), Ints.toByteArray((int) checksum.getValue()));
    }
}
