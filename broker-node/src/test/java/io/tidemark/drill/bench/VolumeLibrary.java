package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.run.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Builds {@code src/test/c/volume.c}, which counts the syncs of a server and gives it the disk of a {@link DiskModel}. */
final class VolumeLibrary {
    private VolumeLibrary() {}

    /**
     * Compiles the library into the folder, and returns a program for TIDEMARK_LAUNCHER and KAFKA_LAUNCHER that preloads it.
     * Throws DrillException if gcc is missing.
     *
     * @param root of the sources
     */
    static Path launcher(DiskModel disk, Path root, Path folder) throws IOException {
        Path library = folder.toAbsolutePath().resolve("volume.so");
        Path source = root.resolve("broker-node/src/test/c/volume.c");
        if (library.toString().matches(".*[\\s:'].*")) {
            throw new DrillException(
                    "cannot preload " + library + ": choose a folder without blanks, colons and quotes");
        }
        Tool.output(List.of(
                "gcc",
                "-O2",
                "-Wall",
                "-Wextra",
                "-shared",
                "-fPIC",
                "-DSYNC_NANOS=" + disk.syncMs() * 1_000_000L,
                "-o",
                library.toString(),
                source.toString()));
        Path launcher = library.resolveSibling("volume.sh");
        Files.writeString(launcher, "#!/bin/sh\nshift\nexec env LD_PRELOAD='" + library + "' \"$@\"\n");
        return Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    }
}
