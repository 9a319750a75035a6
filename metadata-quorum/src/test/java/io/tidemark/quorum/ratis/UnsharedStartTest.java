package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.ratis.guard.PeerCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.PureJavaCrc32C;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A controller that leads for a moment while its cluster is formed keeps a first entry that no other controller has.
 * {@link PeerCalls} must let the log of the others replace it.
 */
@Tag("long")
class UnsharedStartTest {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    @Test
    void controllerWithAnUnsharedFirstEntryFollowsTheOthers(@TempDir Path folder) throws Exception {
        try (QuorumHarness quorum = QuorumHarness.withCore(folder, 3, QuorumHarness.SESSION_MS)) {
            quorum.converged();
            int stuck = quorum.follower().nodeId();
            List<Integer> all = quorum.voters().stream().map(QuorumVoter::id).toList();
            // Stop all controllers, because a leader remembers the position of each follower.
            all.forEach(quorum::kill);
            Path current = currentOf(quorum.directory(stuck));
            LogEntryProto first = entries(current).get(0);
            assertThat(first.hasStateMachineLogEntry()).isFalse();
            deleteLogs(current);
            write(
                    current.resolve("log_inprogress_0"),
                    first.toBuilder().setTerm(first.getTerm() + 1).build());
            all.stream().filter(id -> id != stuck).forEach(quorum::startNode);
            // The forged entry has a later term than the committed ones, so its controller could win this election.
            quorum.leader();
            quorum.startNode(stuck);
            ClusterImage image = quorum.converged();
            assertThat(quorum.server(stuck).image().digest()).isEqualTo(image.digest());
        }
    }

    private static Path currentOf(Path directory) throws IOException {
        try (Stream<Path> groups = Files.list(QuorumStorage.root(directory))) {
            return groups.findFirst().orElseThrow().resolve("current");
        }
    }

    private static List<LogSegmentPath> segments(Path current) throws IOException {
        try (Stream<Path> files = Files.list(current)) {
            return files.map(LogSegmentPath::matchLogSegment)
                    .filter(path -> path != null)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                    .toList();
        }
    }

    private static List<LogEntryProto> entries(Path current) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (LogSegmentPath segment : segments(current)) {
            LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    SizeInBytes.valueOf("16MB"),
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entries::add);
        }
        return entries;
    }

    private static void deleteLogs(Path current) throws IOException {
        for (LogSegmentPath segment : segments(current)) {
            Files.delete(segment.getPath());
        }
    }

    /** Writes a segment file with one entry: header, length, entry, CRC32C of length and entry, big-endian. */
    private static void write(Path file, LogEntryProto entry) throws IOException {
        byte[] bytes = entry.toByteArray();
        ByteArrayOutputStream framed = new ByteArrayOutputStream();
        int length = bytes.length;
        while (length > 0x7f) {
            framed.write(length & 0x7f | 0x80);
            length >>>= 7;
        }
        framed.write(length);
        framed.write(bytes);
        PureJavaCrc32C crc = new PureJavaCrc32C();
        byte[] content = framed.toByteArray();
        crc.update(content, 0, content.length);
        ByteBuffer whole = ByteBuffer.allocate(HEADER.length + content.length + 4)
                .put(HEADER)
                .put(content)
                .putInt((int) crc.getValue());
        Files.write(file, whole.array());
    }
}
