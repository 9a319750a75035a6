package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads the offsets of partitions from the checkpoints of one data directory, for tools. Each checkpoint names all logs, so it is
 * parsed again only after the broker has replaced it. Blocks; one thread at a time.
 */
public final class StoredOffsets {
    private record Parsed(List<Object> version, Map<LogName, Long> offsets) {}

    private final Disk disk;
    private final Path root;
    private final Map<String, Parsed> parsed = new HashMap<>();

    StoredOffsets(Disk disk, Path root) {
        this.disk = disk;
        this.root = root;
    }

    /** The high watermark that the broker has stored last; empty if there is none, or if this is no broker's directory. */
    public OptionalLong highWatermark(Path folder) throws IOException {
        return stored(folder, DataDirectory.HIGH_WATERMARKS);
    }

    /** The log start offset that the broker has stored last; 0 if there is none. */
    public long logStart(Path folder) throws IOException {
        return stored(folder, DataDirectory.LOG_STARTS).orElse(0);
    }

    private OptionalLong stored(Path folder, String checkpoint) throws IOException {
        Optional<LogName> name = LogFileNames.logOf(disk, folder);
        Long offset = name.isEmpty() ? null : offsetsIn(checkpoint).get(name.get());
        return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    private Map<LogName, Long> offsetsIn(String checkpoint) throws IOException {
        Path file = root.resolve(checkpoint);
        // First, so that a file that is replaced during the reading is read again.
        List<Object> version = versionOf(file);
        Parsed last = parsed.get(checkpoint);
        if (last == null || !last.version.equals(version)) {
            last = new Parsed(version, new OffsetCheckpoint(disk, file).read());
            parsed.put(checkpoint, last);
        }
        return last.offsets;
    }

    private static List<Object> versionOf(Path file) throws IOException {
        try {
            BasicFileAttributes facts = Files.readAttributes(file, BasicFileAttributes.class);
            return Arrays.asList(facts.fileKey(), facts.lastModifiedTime(), facts.size());
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
