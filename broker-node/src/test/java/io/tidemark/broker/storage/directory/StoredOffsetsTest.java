package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a tool reads a checkpoint once for all logs, and yet sees what a running broker stores. */
@Tag("core")
class StoredOffsetsTest {
    private int reads;

    @Test
    void checkpointIsReadAgainOnlyAfterItWasReplaced(@TempDir Path root) throws IOException {
        Disk disk = new ForwardingDisk(new RealDisk()) {
            @Override
            public byte[] read(Path path) throws IOException {
                reads++;
                return super.read(path);
            }
        };
        OffsetCheckpoint checkpoint = new OffsetCheckpoint(disk, root.resolve(DataDirectory.HIGH_WATERMARKS));
        StoredOffsets offsets = new StoredOffsets(disk, root);
        assertThat(offsets.highWatermark(root.resolve("t-0"))).isEmpty();

        checkpoint.write(Map.of(new LogName("t", 0), 5L, new LogName("t", 1), 6L));
        assertThat(offsets.highWatermark(root.resolve("t-0"))).hasValue(5);
        assertThat(offsets.highWatermark(root.resolve("t-1"))).hasValue(6);
        assertThat(reads).isOne();

        checkpoint.write(Map.of(new LogName("t", 0), 7L, new LogName("t", 1), 6L));
        assertThat(offsets.highWatermark(root.resolve("t-0"))).hasValue(7);
    }
}
