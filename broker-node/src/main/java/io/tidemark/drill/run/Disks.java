package io.tidemark.drill.run;

import com.google.common.collect.ImmutableList;
import io.tidemark.drill.DrillException;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.node.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Mounts small disks in memory for nodes, and fills them. Linux and root only. */
final class Disks {
    static final String FILLER = "drill-filler";
    private static final String SOURCE = "tidemark-drill";
    private static final int PIECE = 64 << 10;

    private Disks() {}

    /** Throws DrillException if this process may not mount disks. */
    static void mount(Path directory, int megabytes) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            Tool.output(List.of("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", SOURCE, directory.toString()));
        } catch (DrillException e) {
            throw new DrillException("cannot mount a small disk (this needs root): " + e.getMessage(), e);
        }
    }

    /**
     * Unmounts a directory in all mount namespaces. A node with a network of its own has copies of all mounts, and the
     * kernel removes these only with the mount point.
     */
    static void unmount(Path directory) {
        Tool.output(List.of("umount", "--lazy", directory.toString()));
        try {
            Files.delete(directory);
            Files.createDirectory(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lists with {@link File}, which does not throw if a node deletes a file meanwhile. */
    static List<File> below(Path directory) {
        return ImmutableList.copyOf(com.google.common.io.Files.fileTraverser().breadthFirst(directory.toFile()));
    }

    /** True if {@link #mount} made the directory. */
    static boolean isSmall(Path directory) {
        try {
            return Files.isDirectory(directory)
                    && Files.getFileStore(directory).name().equals(SOURCE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes until the disk is full. */
    static void fill(Path directory) {
        byte[] piece = new byte[PIECE];
        try (OutputStream filler = Files.newOutputStream(directory.resolve(FILLER))) {
            while (true) {
                filler.write(piece);
            }
        } catch (IOException e) {
            // The disk is full, as intended.
            return;
        }
    }

    /** Writes until so much of the disk is used. */
    static void fill(Path directory, long percent) {
        byte[] piece = new byte[PIECE];
        try (OutputStream filler = Files.newOutputStream(directory.resolve(FILLER))) {
            while (percentUsed(directory) < percent) {
                filler.write(piece);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static double percentUsed(Path directory) {
        try {
            DiskSpace space = DiskSpace.of(directory);
            return 100 * DiskFill.used(space.total(), space.usable());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void free(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILLER));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Overwrites the first bytes of a file, or deletes the file. */
    static void damage(Path file, boolean overwrite) {
        try {
            if (overwrite) {
                Files.writeString(file, "damaged by a drill", StandardOpenOption.WRITE);
            } else {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
