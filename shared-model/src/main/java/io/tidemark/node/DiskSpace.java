package io.tidemark.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * The size and the free space of the volume that holds a node's data, in bytes. Asks the operating system for the
 * directory itself: Java's {@code FileStore} searches for the mount point of the volume, which a process with a changed
 * root directory does not see.
 */
public record DiskSpace(long total, long usable) {
    /** Fraction of the volume. With less free space there is a warning. */
    private static final double LEAST_FREE = 0.10;

    /** Returns zeros if the volume does not report its size. Throws IOException if the directory does not exist. */
    public static DiskSpace of(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        return new DiskSpace(
                directory.toFile().getTotalSpace(), directory.toFile().getUsableSpace());
    }

    /** Returns a warning if less than 10 % of the volume is free, or if its free space cannot be read. */
    public static Optional<String> warning(Path directory) {
        try {
            DiskSpace space = of(directory);
            return warning(directory, space.total, space.usable);
        } catch (IOException e) {
            return Optional.of("cannot read the free space of the volume of " + directory + ": " + e);
        }
    }

    /** @param total bytes; 0 or less if the volume does not report its size */
    public static Optional<String> warning(Path directory, long total, long free) {
        if (total <= 0 || free >= total * LEAST_FREE) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                Locale.ROOT,
                "%.1f %% of the volume of %s are free (%d MiB)",
                100.0 * free / total,
                directory,
                free >> 20));
    }
}
