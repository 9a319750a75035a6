package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.CheckpointText;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** One of the checkpoint files of a data directory, in Kafka's format: an offset for each partition (R9.21, R9.22). */
final class OffsetCheckpoint {
    private final Disk disk;
    private final Path path;
    private String damage;
    private boolean missing;

    OffsetCheckpoint(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    /** Returns no entries if the file is missing or malformed; {@link #damage} tells the two apart. */
    Map<LogName, Long> read() throws IOException {
        Map<LogName, Long> offsets = new TreeMap<>();
        missing = !disk.exists(path);
        if (missing) {
            return offsets;
        }
        try {
            for (String[] fields : CheckpointText.parse(disk.read(path), 3)) {
                LogName name = new LogName(fields[0], Integer.parseInt(fields[1]));
                offsets.put(name, Math.max(0, Long.parseLong(fields[2])));
            }
        } catch (CheckpointText.Malformed e) {
            damage = e.getMessage();
        } catch (NumberFormatException e) {
            damage = "it has a malformed number";
        }
        return damage == null ? offsets : new TreeMap<>();
    }

    /** What {@link #read} found wrong with the file, null if nothing. A later {@link #write} does not clear it. */
    String damage() {
        return damage;
    }

    /** True if {@link #read} found no file. A later {@link #write} does not clear it. */
    boolean missing() {
        return missing;
    }

    Path path() {
        return path;
    }

    /** Durable on return. */
    void write(Map<LogName, Long> offsets) throws IOException {
        StringBuilder text = new StringBuilder("0\n" + offsets.size() + "\n");
        offsets.forEach((name, offset) -> text.append(name.topic())
                .append(' ')
                .append(name.partition())
                .append(' ')
                .append(offset)
                .append('\n'));
        disk.replace(path, text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
