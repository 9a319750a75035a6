package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the unsynced file of recent high watermarks across restarts, removed logs and damage. */
@Tag("core")
class RecentHighWatermarksTest {
    private static final Path ROOT = Path.of("/data");
    private static final Path FILE = ROOT.resolve(RecentHighWatermarks.FILE);
    private static final PartitionId FIRST = new PartitionId(new TopicId(1, 2), 0);
    private static final PartitionId SECOND = new PartitionId(new TopicId(1, 2), 1);

    private final SimDisk disk = new SimDisk(new Random(1));

    private RecentHighWatermarks start(PartitionId... found) {
        RecentHighWatermarks recent = new RecentHighWatermarks(disk, ROOT);
        recent.read(Set.of(found));
        return recent;
    }

    @BeforeEach
    void storeTwo() throws IOException {
        disk.createDirectory(ROOT);
        RecentHighWatermarks recent = start();
        recent.of(FIRST).moved(7);
        recent.of(SECOND).moved(9);
        recent.store();
    }

    @Test
    void highWatermarkThatHasNotMovedOutlivesFurtherRuns() throws IOException {
        RecentHighWatermarks second = start(FIRST, SECOND);
        second.of(SECOND).moved(10);
        second.store();
        RecentHighWatermarks third = start(FIRST, SECOND);
        assertThat(third.of(FIRST).offset()).isEqualTo(7);
        assertThat(third.of(SECOND).offset()).isEqualTo(10);
    }

    @Test
    void logThatIsGoneLeavesNothingToItsSuccessor() throws IOException {
        RecentHighWatermarks second = start(SECOND);
        assertThat(second.of(FIRST).offset()).isZero();
        second.of(SECOND).moved(10);
        second.store();
        RecentHighWatermarks third = start(FIRST, SECOND);
        assertThat(third.of(FIRST).offset()).isZero();
        assertThat(third.of(SECOND).offset()).isEqualTo(10);
    }

    @Test
    void idleBrokerWritesNothing() throws IOException {
        disk.delete(FILE);
        start(FIRST, SECOND).store();
        assertThat(disk.exists(FILE)).isFalse();
    }

    @Test
    void fileThatIsCutOrDamagedAnywhereIsIgnored() throws IOException {
        byte[] whole = disk.read(FILE);
        for (int at = 0; at < whole.length; at++) {
            disk.replace(FILE, Arrays.copyOf(whole, at));
            assertThat(start(FIRST, SECOND).of(FIRST).offset()).isZero();
            disk.replace(FILE, whole);
            disk.flip(FILE, at);
            assertThat(start(FIRST, SECOND).of(FIRST).offset()).isZero();
        }
    }
}
