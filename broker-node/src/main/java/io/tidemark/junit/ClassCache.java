package io.tidemark.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/**
 * Manages the class archive (CDS, or the AOT cache from Java 25 on) that shortens the start of {@link ServerProcess}.
 * The first run on a machine writes it as it ends, except in CI, where a second run may never follow.
 */
final class ClassCache {
    private static final boolean AHEAD_OF_TIME = Runtime.version().feature() >= 25;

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
        // Without an archive of the JDK's own classes, older Java does not start with the option that records.
        boolean possible =
                AHEAD_OF_TIME || Files.exists(Path.of(System.getProperty("java.home"), "lib/server/classes.jsa"));
        recording = file != null && wanted && possible && !Files.exists(file)
                ? Path.of(file + "." + ProcessHandle.current().pid())
                : null;
    }

    List<String> options() {
        if (recording != null) {
            return AHEAD_OF_TIME
                    ? List.of(
                            "-XX:AOTCacheOutput=" + recording,
                            "-XX:+UnlockDiagnosticVMOptions",
                            "-XX:-AOTAdapterCaching")
                    : List.of("-XX:ArchiveClassesAtExit=" + recording);
        }
        return file != null && Files.exists(file)
                ? List.of((AHEAD_OF_TIME ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + file)
                : List.of();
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
