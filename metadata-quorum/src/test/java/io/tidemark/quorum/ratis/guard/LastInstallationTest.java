package io.tidemark.quorum.ratis.guard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.node.TestWaits;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** R7.108: a second snapshot waits until the threads of Ratis have finished with the first. */
@Tag("cluster")
class LastInstallationTest {
    @TempDir
    Path group;

    private Path log(String name) throws IOException {
        return Files.createFile(
                Files.createDirectories(group.resolve(NodeFiles.CURRENT)).resolve(name));
    }

    @Test
    void snapshotIsNotOverWhileTheUpdaterStillRuns() throws IOException {
        // An open file without entries stays as it is.
        log("log_inprogress_35");
        LastInstallation last = new LastInstallation(group);
        assertThat(last.isOver(-1)).isTrue();
        last.begins(41, 35);
        assertThat(last.isOver(34)).isFalse();
        last.loads();
        assertThat(last.isOver(41)).isFalse();
        assertThat(last.isOver(42)).isTrue();
    }

    @Test
    void snapshotIsOverOnceTheUpdaterWaitsAndTheReplacedFileIsGone() throws Exception {
        Path open = log("log_inprogress_21");
        LastInstallation last = new LastInstallation(group);
        CountDownLatch entries = new CountDownLatch(1);
        Thread updater = new Thread(() -> {
            last.loads();
            assertThat(Uninterruptibles.awaitUninterruptibly(entries, TestWaits.PATIENCE))
                    .isTrue();
        });
        updater.start();
        try {
            Awaitility.await().atMost(TestWaits.PATIENCE).until(() -> updater.getState() == Thread.State.TIMED_WAITING);
            last.begins(41, 35);
            assertThat(last.isOver(41)).isFalse();
            Files.delete(open);
            assertThat(last.isOver(41)).isTrue();
        } finally {
            entries.countDown();
            updater.join();
        }
    }
}
