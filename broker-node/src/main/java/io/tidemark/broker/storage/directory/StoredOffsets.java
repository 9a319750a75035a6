package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads a partition's offsets from the checkpoints of the data directory around its files, for tools. Blocks. */
public final class StoredOffsets {
    private StoredOffsets() {}

    /**
     * The high watermark that the broker has stored last; empty if there is none, or if this is no broker's directory.
     */
    public static OptionalLong highWatermark(Disk disk, Path directory) throws IOException {
        return stored(disk, directory, DataDirectory.HIGH_WATERMARKS);
    }

    /** The log start offset that the broker has stored last; 0 if there is none. */
    public static long logStart(Disk disk, Path directory) throws IOException {
        return stored(disk, directory, DataDirectory.LOG_STARTS).orElse(0);
    }

    private static OptionalLong stored(Disk disk, Path directory, String checkpoint) throws IOException {
        Optional<LogName> name = LogFileNames.logOf(disk, directory);
        Path root = directory.toAbsolutePath().getParent();
        if (name.isEmpty() || root == null) {
            return OptionalLong.empty();
        }
        Long offset =
                new OffsetCheckpoint(disk, root.resolve(checkpoint)).read().get(name.get());
        return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
    }
}
