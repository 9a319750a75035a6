package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A real ext4 on a loop device, whose sparse file lies in a small tmpfs: the pool. While the pool is full, the file system
 * accepts writes to new blocks, and their sync fails.
 */
final class ThinVolume implements AutoCloseable {
    private static final long BLOCK = 4096;
    private static final Pattern EXTENT = Pattern.compile("\\):(\\d+)-(\\d+)");

    final Path path;
    private final Path folder;
    private final Path pool;
    private final Path image;

    ThinVolume(Path folder) throws Exception {
        TestSoftware.require(TestSoftware.LOOP_DEVICES);
        this.folder = folder;
        this.path = Files.createDirectory(folder.resolve("volume"));
        this.pool = Files.createDirectory(folder.resolve("pool"));
        this.image = pool.resolve("image");
        run("mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", pool.toString());
        run("truncate", "-s", "1G", image.toString());
        String eager = "-Enodiscard,lazy_itable_init=0,lazy_journal_init=0";
        run("mkfs.ext4", "-q", "-b" + BLOCK, "-N2048", "-Jsize=16", eager, image.toString());
        // Only blocks of data may fail, so the tables and the journal get their room now.
        allocate(0, 255);
        String journal = run("debugfs", "-R", "stat <8>", image.toString());
        for (MatchResult extent : EXTENT.matcher(journal).results().toList()) {
            allocate(Long.parseLong(extent.group(1)), Long.parseLong(extent.group(2)));
        }
        mount();
    }

    private void allocate(long firstBlock, long lastBlock) throws Exception {
        run("fallocate", "-o" + firstBlock * BLOCK, "-l" + (lastBlock - firstBlock + 1) * BLOCK, image.toString());
    }

    private void mount() throws Exception {
        run("mount", "-o", "loop", image.toString(), path.toString());
    }

    /** Loses all that is not on the device. */
    void mountAgain() throws Exception {
        run("umount", path.toString());
        mount();
    }

    void fillPool() throws Exception {
        // This writes the directories from the journal to their own blocks.
        run("fsfreeze", "--freeze", path.toString());
        run("fsfreeze", "--unfreeze", path.toString());
        try (OutputStream filler = Files.newOutputStream(pool.resolve("filler"))) {
            byte[] piece = new byte[1 << 20];
            assertThatIOException().isThrownBy(() -> {
                while (true) {
                    filler.write(piece);
                }
            });
        }
    }

    void freePool() throws IOException {
        Files.delete(pool.resolve("filler"));
    }

    /** Drops the clean pages of a file from the cache. */
    void evict(Path file) throws Exception {
        run("dd", "if=" + file, "iflag=nocache", "count=0");
    }

    String run(String... command) throws Exception {
        ProcessCluster.Run run = ProcessCluster.run(List.of(command), Map.of(), folder, 60);
        assertThat(run.status()).as("%s: %s", List.of(command), run.output()).isZero();
        return run.output();
    }

    @Override
    public void close() throws Exception {
        // Lazily, because a test that has failed may have left files open.
        run("umount", "--lazy", path.toString(), pool.toString());
    }
}
