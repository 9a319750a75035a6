package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.Arrivals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the work of partitions that use the journal (J11, J13), and follows them while a frame hangs or fails. */
@Tag("core")
class JournalUseTest {
    private JournaledLoop loop;

    @BeforeEach
    void start() throws IOException {
        loop = new JournaledLoop(256 << 10, 8);
    }

    /** Returns leaders whose first records are acknowledged, and begins to count. */
    private List<PartitionHost> written(int count) {
        List<PartitionHost> hosts = loop.leaders(0, count);
        hosts.forEach(loop::produce);
        loop.turns(10);
        assertThat(loop.answers).hasSize(count).containsOnly("0");
        loop.answers.clear();
        loop.synced.clear();
        loop.written.clear();
        return hosts;
    }

    private static boolean isFrames(Path file) {
        return file.toString().endsWith(".frames");
    }

    @Test
    void writesOfOneTurnShareOneSync() {
        written(50).forEach(loop::produce);
        loop.turns(3);

        assertThat(loop.answers).hasSize(50).containsOnly("1");
        assertThat(loop.synced).singleElement().matches(JournalUseTest::isFrames);
    }

    @Test
    void newLeaderEpochWaitsForTheFrameAndSyncsNothingElse() {
        List<PartitionHost> hosts = written(10);
        loop.frames.hang = true;
        hosts.forEach(loop::produce);
        loop.turns(3);
        hosts.forEach(host -> loop.lead(host, 1));
        hosts.forEach(loop::produce);
        loop.turns(3);
        assertThat(loop.answers).isEmpty();
        assertThat(hosts).allMatch(host -> host.state().leaderEpoch() == 0);

        loop.frames.resume();
        loop.turns(5);

        assertThat(hosts).allMatch(host -> host.log().epochs().epochAt(2) == 1 && host.highWatermark() == 3);
        assertThat(loop.synced).hasSize(2).allMatch(JournalUseTest::isFrames);
    }

    @Test
    void newLogsShareTheirSyncs() {
        loop.synced.clear();
        loop.leaders(0, 100).forEach(loop::produce);
        loop.turns(10);

        assertThat(loop.answers).hasSize(100).containsOnly("0");
        assertThat(loop.synced)
                .hasSizeLessThan(15)
                .noneMatch(path -> path.toString().contains("/t-"));
    }

    @Test
    void smallWritesReachTheirSegmentTogether() throws IOException {
        PartitionHost host = written(1).getFirst();
        for (int i = 0; i < 200; i++) {
            loop.produce(host);
            loop.turns(1);
        }
        loop.pass(200);

        assertThat(loop.answers).hasSize(200);
        List<Path> writes =
                loop.written.stream().filter(file -> !isFrames(file)).toList();
        assertThat(writes).hasSizeBetween(1, 3);
        assertThat(loop.disk.size(writes.getFirst())).isEqualTo(host.sizeInBytes());
    }

    /** Otherwise retention would take a new record for as old as the file (G2.20). */
    @Test
    void writeThatIsOnlyInMemoryHasArrivedInItsSegment() throws IOException {
        loop.disk.clock(() -> loop.nowMs);
        PartitionHost host = written(1).getFirst();
        loop.pass(1_000);
        long lastCalmMs = loop.nowMs;
        assertThat(new Arrivals(host.log(), host.highWatermark()).before(lastCalmMs))
                .isOne();

        loop.produce(host);
        loop.turns(3);

        assertThat(loop.answers).containsExactly("1");
        assertThat(new Arrivals(host.log(), host.highWatermark()).before(lastCalmMs))
                .isZero();
    }

    @Test
    void failedFrameFailsTheDirectoryAndAcknowledgesNothing() {
        List<PartitionHost> hosts = written(2);
        loop.framesFail = true;
        hosts.forEach(loop::produce);
        loop.turns(3);

        assertThat(loop.directory.failed()).isTrue();
        assertThat(hosts).allMatch(host -> host.failed() && host.highWatermark() == 1);
        assertThat(loop.answers).hasSize(2).doesNotContain("1");
    }

    /** Moves a log to another disk while the frame with its last write hangs. */
    private PartitionHost movedFromHangingFrame() throws IOException {
        List<PartitionHost> hosts = written(2);
        PartitionHost host = hosts.getFirst();
        LogDirectory other = loop.open(Path.of("/other"), Runnable::run);
        loop.frames.hang = true;
        hosts.forEach(loop::produce);
        host.moveTo(other, "1", () -> {});
        loop.turns(50);
        assertThat(host.directory()).isSameAs(other);
        assertThat(loop.answers).containsExactly("1");
        return host;
    }

    @Test
    void movedLogDoesNotWaitForTheJournalThatItHasLeft() throws IOException {
        PartitionHost host = movedFromHangingFrame();

        loop.produce(host);
        loop.lead(host, 1);
        loop.turns(5);

        assertThat(host.state().leaderEpoch()).isEqualTo(1);
    }

    @Test
    void failedFrameDoesNotFailTheDiskToWhichItsLogHasMoved() throws IOException {
        PartitionHost host = movedFromHangingFrame();

        loop.framesFail = true;
        loop.frames.resume();
        loop.turns(3);

        assertThat(loop.directory.failed()).isTrue();
        assertThat(host.directory().failed()).isFalse();
        assertThat(host.failed()).isFalse();
    }
}
