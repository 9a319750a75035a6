package io.tidemark.quorum.ratis.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.files.Folders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arranges log files as crashes and bad disks leave them, and lets Ratis' own reader judge the repair. */
@Tag("core")
class LogRepairTest {
    private static final int FILLED_BYTES = 4_096;

    @TempDir
    private Path group;

    private Path current;

    @BeforeEach
    void createFolder() throws IOException {
        current = Files.createDirectory(group.resolve("current"));
    }

    @Test
    void writeThatEndsAtAnyByteIsCutOff() throws IOException {
        byte[] whole = file(entry(1, 0, 20), entry(1, 1, 140));
        for (int length = file(entry(1, 0, 20)).length; length < whole.length; length++) {
            for (int size : List.of(length, FILLED_BYTES)) {
                Files.write(current.resolve("log_inprogress_0"), Arrays.copyOf(Arrays.copyOf(whole, length), size));

                assertThat(repair(-1, false)).as("%d of %d bytes", length, size).isNull();
                assertThat(indices()).containsExactly(0L);
            }
        }
    }

    @Test
    void flippedBitInTheLastEntryIsNotTakenForATear() throws IOException {
        byte[] whole = file(entry(1, 0, 20), entry(1, 1, 140));
        // A length that has grown looks like a write that has ended early.
        for (int at = file(entry(1, 0, 20)).length + 2; at < whole.length; at++) {
            byte[] flipped = Arrays.copyOf(whole, FILLED_BYTES);
            flipped[at] ^= 4;
            Path file = Files.write(current.resolve("log_inprogress_0"), flipped);

            assertThat(repair(-1, true)).as("byte %d", at).contains(file.toString());
            assertThat(file).hasBinaryContent(flipped);
        }
    }

    @ParameterizedTest(name = "committed up to {0}, cuts in doubt: {1}")
    @CsvSource({"0, false, true", "1, false, false", "1, true, true"})
    void blankSectorIsATearUnlessItsEntryIsCommitted(long commit, boolean cutsInDoubt, boolean cut) throws IOException {
        LogEntryProto note = LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(3)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(commit))
                .build();
        byte[] bytes = Arrays.copyOf(file(entry(1, 0, 20), entry(1, 1, 1_200), entry(1, 2, 20), note), FILLED_BYTES);
        Arrays.fill(bytes, 512, 1_024, (byte) 0);
        Path file = Files.write(current.resolve("log_inprogress_0"), bytes);

        assertThat(repair(-1, cutsInDoubt) == null).isEqualTo(cut);
        assertThat(file).hasBinaryContent(cut ? file(entry(1, 0, 20)) : bytes);
    }

    /** A file is {@code NAME:TERM:FIRST:LAST}. The snapshot is of term 2. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a whole log stays                  | 3  | log_0-3:2:0:3 log_inprogress_4:2:4:5      | 0 1 2 3 4 5
            the log ends before the snapshot   | 9  | log_0-1:1:0:1 log_inprogress_2:1:2:3      |
            the log has another term           | 3  | log_inprogress_0:1:0:5                    |
            a purge has left a file out        | 5  | log_0-1:1:0:1 log_inprogress_4:2:4:6      | 4 5 6
            a stale tail lies before a new log | 3  | log_0-5:1:0:5 log_inprogress_4:2:4:4      | 4
            a truncation lacks its rename      | -1 | log_0-5:1:0:2 log_inprogress_6:1:6:7      | 0 1 2
            a truncation was not synced        | -1 | log_0-2:1:0:5 log_inprogress_3:2:3:3      | 0 1 2 3
            a truncation has failed            | -1 | log_inprogress_0:1:0:3 log_inprogress_2:1:2:1 | 0 1 2 3
            a file behind the snapshot is gone | 1  | log_0-1:2:0:1 log_inprogress_4:2:4:6      | lost
            """)
    void logLeadsFromTheSnapshotWithoutAGap(String name, long snapshot, String files, String then) throws IOException {
        RaftPeerProto.Builder peer = RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("1"));
        LogEntryProto members = LogEntryProto.newBuilder()
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(peer))
                .build();
        Files.write(current.resolve("raft-meta.conf"), members.toByteArray());
        for (String file : files.split(" ", -1)) {
            String[] parts = file.split(":", -1);
            List<LogEntryProto> entries = new ArrayList<>();
            for (long index = Long.parseLong(parts[2]); index <= Long.parseLong(parts[3]); index++) {
                entries.add(entry(Long.parseLong(parts[1]), index, 20));
            }
            Files.write(current.resolve(parts[0]), file(entries.toArray(LogEntryProto[]::new)));
        }

        String loss = repair(snapshot, false);

        String left = String.join(" ", indices().stream().map(String::valueOf).toList());
        assertThat(loss == null ? left : "lost").isEqualTo(then == null ? "" : then);
    }

    @Test
    void snapshotWithoutMembersIsALoss() throws IOException {
        assertThat(repair(5, false)).contains("raft-meta.conf has lost the members");
    }

    private String repair(long snapshotIndex, boolean cutsInDoubt) throws IOException {
        return new LogRepair(group, 2, snapshotIndex, () -> cutsInDoubt).run();
    }

    private List<Long> indices() throws IOException {
        List<Long> indices = new ArrayList<>();
        for (Path file : Folders.list(current)) {
            LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
            if (segment != null) {
                LogSegment.readSegmentFile(
                        file.toFile(),
                        segment.getStartEnd(),
                        SizeInBytes.valueOf("1MB"),
                        CorruptionPolicy.EXCEPTION,
                        null,
                        entry -> indices.add(entry.getIndex()));
            }
        }
        return indices.stream().sorted().toList();
    }

    private static LogEntryProto entry(long term, long index, int bytes) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("x".repeat(bytes))))
                .build();
    }

    private static byte[] file(LogEntryProto... entries) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (LogEntryProto entry : entries) {
            ByteArrayOutputStream framed = new ByteArrayOutputStream();
            entry.writeDelimitedTo(framed);
            CRC32C checksum = new CRC32C();
            checksum.update(framed.toByteArray());
            framed.writeTo(file);
            file.write(ByteBuffer.allocate(4).putInt((int) checksum.getValue()).array());
        }
        return file.toByteArray();
    }
}
