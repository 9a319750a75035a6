package io.tidemark.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The capacity and the free space of the volume that holds a node's data, in bytes. Asks the operating system for the
 * directory itself: Java's {@code FileStore} searches for the mount point of the volume, which a process with a changed
 * root directory does not see.
 *
 * @param total what is used plus what is usable, as {@link io.tidemark.model.metadata.DiskFill} needs it
 * @param volume equal for two directories on one file system; "" if unknown
 */
public record DiskSpace(long total, long usable, String volume) {
    /** Fraction of the volume. With less free space there is a warning. */
    private static final double LEAST_FREE = 0.10;

    public DiskSpace(long total, long usable) {
        this(total, usable, "");
    }

    /** Returns zeros if the volume does not report its size. Throws IOException if the directory does not exist. */
    public static DiskSpace of(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        File file = directory.toFile();
        return of(file.getTotalSpace(), file.getFreeSpace(), file.getUsableSpace(), volumeOf(directory));
    }

    /** @param free includes the blocks that only root may use, which {@code usable} does not */
    static DiskSpace of(long size, long free, long usable, String volume) {
        return new DiskSpace(size - Math.max(0, free - usable), usable, volume);
    }

    private static String volumeOf(Path directory) throws IOException {
        return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(directory, "unix:dev").toString()
                : "";
    }

    /** Adds up the space of several directories, and counts each file system once. */
    public static DiskSpace sum(List<DiskSpace> directories) {
        Set<String> counted = new HashSet<>();
        long total = 0;
        long usable = 0;
        for (DiskSpace one : directories) {
            if (one.volume.isEmpty() || counted.add(one.volume)) {
                total += one.total;
                usable += one.usable;
            }
        }
        return new DiskSpace(total, usable);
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
