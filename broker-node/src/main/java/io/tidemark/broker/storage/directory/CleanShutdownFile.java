package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.codec.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The file {@code .kafka_cleanshutdown}: says that the broker with this epoch closed all logs of the directory (R7.4,
 * R9.24).
 */
final class CleanShutdownFile {
    static final String NAME = ".kafka_cleanshutdown";

    private record Content(int version, long brokerEpoch) implements Json.Output {}

    private CleanShutdownFile() {}

    /** Empty if the file is missing or unreadable. */
    static OptionalLong read(Disk disk, Path directory) throws IOException {
        try {
            Map<String, Long> fields = Json.numbersIn(disk.read(directory.resolve(NAME)));
            long epoch = fields.getOrDefault("brokerEpoch", -1L);
            return fields.getOrDefault("version", -1L) == 0 && epoch >= 0
                    ? OptionalLong.of(epoch)
                    : OptionalLong.empty();
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        }
    }

    /** Durable on return. */
    static void write(Disk disk, Path directory, long brokerEpoch) throws IOException {
        String text = Json.of(new Content(0, brokerEpoch));
        disk.replace(directory.resolve(NAME), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Durable on return. */
    static void delete(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(NAME));
        disk.syncDirectory(directory);
    }
}
