package io.tidemark.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/**
 * Manages the class archive (Java's AOT cache) that shortens the start of {@link ServerProcess}.
 * The first run on a machine writes it as it ends, except in CI, where a second run may never follow.
 */
final class ClassCache {
    /** Null if nothing is cached. */
    private final Path file;
    /** Null unless this run records. */
    private final Path recording;

    ClassCache(ServerJars jars) {
        String java = System.getProperty("java.home") + " " + Runtime.version();
        boolean wanted = Boolean.parseBoolean(
                System.getProperty("tidemark.junit.record", String.valueOf(System.getenv("CI") == null)));
        file = jars.folder() == null
                ? null
                : jars.folder().resolve(UUID.nameUUIDFromBytes(java.getBytes(UTF_8)) + ".classes");
        recording = file != null && wanted && !Files.exists(file)
                ? Path.of(file + "." + ProcessHandle.current().pid())
                : null;
    }

    List<String> options() {
        if (recording != null) {
            return List.of(
                    "-XX:AOTCacheOutput=" + recording, "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");
        }
        return file != null && Files.exists(file) ? List.of("-XX:AOTCache=" + file) : List.of();
    }

    /** @param complete true if the child has ended by itself and without an error */
    void keep(boolean complete) throws IOException {
        if (recording == null) {
            return;
        }
        if (complete && Files.exists(recording)) {
            Files.move(recording, file, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.deleteIfExists(recording);
        Files.deleteIfExists(Path.of(recording + ".config"));
    }
}
