package io.tidemark.broker.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class RealDiskTest {
    @TempDir
    Path root;

    private final RealDisk disk = new RealDisk();

    /** A file that passes for missing would be created anew, or a log would open without its checkpoints. */
    @Test
    void fileThatCannotBeLookedUpDoesNotCountAsMissing() throws IOException {
        Path loop = Files.createSymbolicLink(root.resolve("loop"), root.resolve("loop"));

        assertThatThrownBy(() -> disk.exists(loop.resolve("checkpoint"))).isInstanceOf(IOException.class);
        assertThat(disk.exists(root.resolve("gone/checkpoint"))).isFalse();
        assertThat(disk.exists(root)).isTrue();
    }

    /** G2.20: after the correction of a clock that was behind, the records would seem to have arrived long ago. */
    @Test
    void writtenFileGetsTheClustersTimeIfTheMachinesClockIsWrong() throws IOException {
        long clusterMs = 4_000_000_000_000L;
        RealDisk behind = new RealDisk(ms -> {}, ms -> {}, OpenFiles.UNLIMITED, () -> clusterMs);
        Path path = root.resolve("f");
        try (Disk.File file = behind.create(path)) {
            file.write(new ByteBuffer[] {ByteBuffer.allocate(8)}, 0);
            file.sync();
            assertThat(behind.writtenMs(path)).isEqualTo(clusterMs);

            behind.setWrittenMs(path, 5_000);
            file.sync();
            assertThat(behind.writtenMs(path)).as("without a write").isEqualTo(5_000);
        }
    }

    @Test
    void gatheringWritesLandAtTheirPosition() throws IOException {
        ByteBuffer[] many = new ByteBuffer[3000];
        for (int i = 0; i < many.length; i++) {
            many[i] = ByteBuffer.allocate(4).putInt(i).flip();
        }
        try (Disk.File file = disk.create(root.resolve("f"))) {
            file.write(new ByteBuffer[] {ByteBuffer.allocate(0), ByteBuffer.wrap(new byte[8])}, 0);
            file.write(many, 4);
            assertThat(file.size()).isEqualTo(4 + 4 * many.length);
            ByteBuffer read = ByteBuffer.allocate(20_000);
            assertThat(file.read(read, 4)).isEqualTo(4 * many.length);
            assertThat(read.getInt(4 * 2999)).isEqualTo(2999);
            assertThat(file.read(ByteBuffer.allocate(4), 99_999)).isZero();
            file.truncate(6);
            file.sync();
        }
        assertThat(disk.size(root.resolve("f"))).isEqualTo(6);
        disk.open(root.resolve("f")).close();
        assertThat(disk.size(root.resolve("f"))).isEqualTo(6);
        disk.create(root.resolve("f")).close();
        assertThat(disk.size(root.resolve("f"))).isZero();
        assertThatThrownBy(() -> disk.open(root.resolve("g"))).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void replaceLeavesNoTemporaryFile() throws IOException {
        Path file = root.resolve("checkpoint");
        disk.replace(file, "long content".getBytes(StandardCharsets.UTF_8));
        disk.replace(file, "short".getBytes(StandardCharsets.UTF_8));
        assertThat(disk.read(file)).asString().isEqualTo("short");
        assertThat(disk.list(root)).isEqualTo(List.of("checkpoint"));
    }

    @Test
    void deletingRemovesTreesAndIgnoresMissingPaths() throws IOException {
        disk.createDirectory(root.resolve("a/b"));
        Files.createFile(root.resolve("a/b/c"));
        disk.delete(root.resolve("a"));
        disk.delete(root.resolve("a"));
        assertThat(disk.exists(root.resolve("a"))).isFalse();
        assertThatThrownBy(() -> disk.read(root.resolve("a"))).isInstanceOf(NoSuchFileException.class);
    }
}
