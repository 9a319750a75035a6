package io.tidemark.drill.run;

import io.tidemark.broker.storage.disk.BootEvidence;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.FileSystemType;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A disk that can lose power: a file system on a loop device, whose image is in memory. A shutdown of the file system drops
 * all that is only in its page cache. Linux and root only. One thread at a time may call.
 */
final class LoopDisk {
    static final String IMAGE = "drill-image";

    /** This file is written without a sync just before a shutdown, so its content must be gone afterwards. */
    static final String MARKER = "drill-unsynced";

    static final String MARKER_TEXT = "never synced";

    private static final int MEGABYTES = 512;
    private static final int RELEASE_S = 30;
    private static final int ROOM_FOR_TEARS = 4 << 20;

    /**
     * How a file system is made and mounted.
     *
     * @param options keep the file system from syncing by itself, which would hide a missing sync
     */
    private record Recipe(String debianPackage, List<String> mkfs, String options) {
        static Recipe of(FileSystemType type) {
            return switch (type) {
                // By default ext4 commits its journal every 5 s, and writes a file out when it replaces another.
                case EXT4 -> new Recipe("e2fsprogs", List.of("-b4096", "-m0"), ",commit=600,noauto_da_alloc");
                // XFS writes its log out every 30 s, which only a setting of the whole machine could change.
                case XFS -> new Recipe("xfsprogs", List.of(), "");
                case BTRFS -> new Recipe("btrfs-progs", List.of(), ",commit=300");
            };
        }
    }

    private final String xfsIo = program("xfs_io", "xfsprogs");
    private final FileSystemType type;
    private final Path image;
    private final Path directory;

    /** The device number that the files have had since the last mount. On Btrfs it is not that of the loop device. */
    private Object mounted;

    /** The lengths of the files before the last shutdown. */
    private final Map<File, Long> lengths = new HashMap<>();

    /** The evidence that a broker had of the file system before the last shutdown. */
    private Boot boot = Boot.UNKNOWN;

    /** The ends of the files before the last shutdown. */
    private TornWrites writes = TornWrites.NONE;

    /**
     * Makes an empty file system and mounts it. Throws DrillException if a program or a right is missing.
     *
     * @param place a new directory for the image
     */
    LoopDisk(Path place, Path directory, FileSystemType type) {
        this.type = type;
        Recipe recipe = Recipe.of(type);
        List<String> mkfs = new ArrayList<>(List.of(program("mkfs." + type.key(), recipe.debianPackage()), "-q"));
        mkfs.addAll(recipe.mkfs());
        try {
            this.directory = Files.createDirectories(directory).toRealPath();
            Disks.mount(place, MEGABYTES);
            this.image = place.toRealPath().resolve(IMAGE);
            try (RandomAccessFile sparse = new RandomAccessFile(image.toFile(), "rw")) {
                sparse.setLength((long) MEGABYTES << 20);
            }
            Tool.output(DrillCluster.with(mkfs, image.toString()));
            mount();
            // Kafka refuses a data directory with this folder.
            Files.deleteIfExists(directory.resolve("lost+found"));
        } catch (DrillException e) {
            throw new DrillException(
                    "cuts of power need root, loop devices and " + type.key() + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String program(String name, String debianPackage) {
        return Tool.find(name, "/usr/sbin")
                .orElseThrow(() -> new DrillException(
                        "cuts of power need the program " + name + "; on Debian: apt-get install -y " + debianPackage))
                .toString();
    }

    private void mount() {
        // Discards give the memory of deleted files back.
        String options = "loop,discard" + Recipe.of(type).options();
        Tool.output(List.of("mount", "-t", type.key(), "-o", options, image.toString(), directory.toString()));
        try {
            mounted = Files.getAttribute(directory, "unix:dev");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Shuts the file system down without a flush; every later read or write fails. Throws DrillException, and shuts
     * nothing down, if the directory is on another file system than this disk's.
     */
    void shutDown() {
        Path marker = directory.resolve(MARKER);
        try {
            boot = BootEvidence.of(directory);
            lengths.clear();
            Disks.below(directory).stream().filter(File::isFile).forEach(file -> lengths.put(file, file.length()));
            writes = TornWrites.before(directory);
            Files.writeString(marker, MARKER_TEXT);
            // No other file system can have that number while the image still has its loop device.
            if (!hasDevice() || !mounted.equals(Files.getAttribute(marker, "unix:dev"))) {
                Files.delete(marker);
                throw new DrillException(
                        "the cut of power is refused: " + directory + " is not on the disk that the drill has made");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // This is the ioctl FS_IOC_SHUTDOWN with the flag NOLOGFLUSH. It names the marker, which only this file system
        // has: after an unmount, the directory's own path would lead to the machine's file system.
        Tool.output(List.of(xfsIo, "-x", "-c", "shutdown", marker.toString()));
    }

    /** True if the image is attached to a loop device. */
    private boolean hasDevice() {
        try (DirectoryStream<Path> devices = Files.newDirectoryStream(Path.of("/sys/block"), "loop*")) {
            for (Path device : devices) {
                if (backingFile(device).equals(image + "\n")) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String backingFile(Path device) {
        try {
            return Files.readString(device.resolve("loop/backing_file"));
        } catch (IOException e) {
            // The device is free.
            return "";
        }
    }

    /** Mounts what has reached the device. No process may have a file of the disk open. */
    void mountAgain() {
        Disks.unmount(directory);
        // While the device exists, a mount would get the old file system with its cache.
        Waiting.until("the release of " + directory, RELEASE_S, () -> !hasDevice());
        mount();
    }

    /**
     * Returns the number of bytes by which the files are shorter than before the shutdown. Throws DrillException unless
     * the new mount is like that after a loss of power: unsynced data is gone, and a broker can tell (B1).
     */
    long checkLoss() {
        Path marker = directory.resolve(MARKER);
        try {
            boolean survived = Files.exists(marker) && Files.readString(marker).equals(MARKER_TEXT);
            Files.deleteIfExists(marker);
            if (survived) {
                throw new DrillException("the cut of power proves nothing: " + marker + " has survived without a sync");
            }
            if (!BootEvidence.of(directory).replaces(boot)) {
                throw new DrillException(
                        "the cut of power proves nothing: /sys does not show that " + directory + " was mounted again");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return lengths.entrySet().stream()
                .mapToLong(file -> Math.max(0, file.getValue() - file.getKey().length()))
                .sum();
    }

    /**
     * Tears the writes that the last shutdown has dropped, and returns the names of the torn files.
     *
     * @param wasRunning true if the node had a process at the shutdown; only then can it have begun another entry or frame
     */
    List<Path> tear(boolean wasRunning) {
        try {
            List<Path> torn = new ArrayList<>();
            // A full disk has no block for the torn bytes.
            if (Files.getFileStore(directory).getUsableSpace() >= ROOM_FOR_TEARS) {
                if (wasRunning && TornFrame.tear(directory)) {
                    torn.add(directory.resolve("journal"));
                }
                torn.addAll(writes.tear());
                if (wasRunning) {
                    torn.addAll(TornWrites.tearNextEntry(directory));
                }
            }
            writes = TornWrites.NONE;
            return torn.stream().map(directory::relativize).distinct().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
