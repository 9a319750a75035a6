package io.tidemark.broker.storage.disk;

import io.tidemark.broker.storage.io.Boot;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes a value that changes whenever written but unsynced data may have been lost (B1): the id of the kernel's
 * boot, and the device, mount id and instance of the file system that holds a directory.
 *
 * <p>A volume that is mounted again often gets the same device and mount id. But the kernel creates a directory in
 * sysfs for each instance of a file system, which lives as long as the cache of its files, and does not reuse the inode
 * numbers of sysfs. So the inode number of that directory names the instance. It is the same in all mount namespaces,
 * whereas each start of a container or of a systemd unit gives the volume another mount id.
 */
public final class BootEvidence {
    private static final String BOOT_ID = "proc/sys/kernel/random/boot_id";
    private static final String MOUNTS = "proc/self/mountinfo";

    /**
     * A line of mountinfo.
     *
     * @param device major and minor number
     * @param source the path of the block device, if the file system has one
     */
    record Mount(String device, String id, String point, String type, String source) {
        @Override
        public String toString() {
            return device + " " + id + " " + point;
        }
    }

    private BootEvidence() {}

    /** The evidence for {@code directory}, which must exist, as far as the operating system provides it. */
    public static Boot of(Path directory) throws IOException {
        return of(directory, Path.of("/"));
    }

    /** @param system the directory that contains proc and sys */
    static Boot of(Path directory, Path system) throws IOException {
        if (!Files.isReadable(system.resolve(BOOT_ID)) || !Files.isReadable(system.resolve(MOUNTS))) {
            return Boot.UNKNOWN;
        }
        Optional<Mount> mount = mountOf(directory.toRealPath().toString(), Files.readAllLines(system.resolve(MOUNTS)));
        if (mount.isEmpty()) {
            return Boot.UNKNOWN;
        }
        String evidence = Files.readString(system.resolve(BOOT_ID)).strip() + " " + mount.get();
        for (Path instance : instanceDirectories(mount.get(), system.resolve("sys"))) {
            if (Files.isDirectory(instance)) {
                return new Boot(evidence, String.valueOf(Files.getAttribute(instance, "unix:ino")));
            }
        }
        // A new instance of tmpfs is empty, so the one that has the last run's files is that run's.
        return new Boot(evidence, mount.get().type().equals("tmpfs") ? "tmpfs" : "");
    }

    /** Returns the places at which sysfs may have the directory of this file system. */
    private static List<Path> instanceDirectories(Mount mount, Path sys) throws IOException {
        Path block = sys.resolve("dev/block").resolve(mount.device());
        if (Files.exists(block)) {
            // The driver of ext4 also serves ext2 and ext3.
            String driver = mount.type().startsWith("ext") ? "ext4" : mount.type();
            return List.of(sys.resolve("fs").resolve(driver).resolve(realName(block)));
        }
        Path btrfs = sys.resolve("fs/btrfs");
        if (!mount.type().equals("btrfs") || !Files.isReadable(btrfs)) {
            // NFS and FUSE have no block device.
            return List.of(sys.resolve("class/bdi").resolve(mount.device()));
        }
        String device = realName(Path.of(mount.source()));
        List<Path> places = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(btrfs)) {
            for (Path one : all) {
                if (Files.exists(one.resolve("devices").resolve(device))) {
                    places.add(one);
                }
            }
        }
        return places;
    }

    /** A container may lack the file of a device. */
    private static String realName(Path link) throws IOException {
        return String.valueOf((Files.exists(link) ? link.toRealPath() : link).getFileName());
    }

    /** Returns the innermost, newest mount over {@code path}. */
    static Optional<Mount> mountOf(String path, List<String> mountInfo) {
        Mount best = null;
        for (String line : mountInfo) {
            // id, parent, major:minor, root, mount point, options ..., "-", type, source, options
            List<String> fields = List.of(line.split(" "));
            int dash = fields.indexOf("-");
            if (dash < 5 || dash + 2 >= fields.size()) {
                continue;
            }
            String point = unescape(fields.get(4));
            boolean covers = point.equals("/") || path.equals(point) || path.startsWith(point + "/");
            if (covers && (best == null || point.length() >= best.point().length())) {
                best = new Mount(
                        fields.get(2), fields.get(0), point, fields.get(dash + 1), unescape(fields.get(dash + 2)));
            }
        }
        return Optional.ofNullable(best);
    }

    /** Decodes a path: the kernel writes blank, tab, newline and backslash as three octal digits. */
    private static String unescape(String point) {
        return point.replace("\\040", " ")
                .replace("\\011", "\t")
                .replace("\\012", "\n")
                .replace("\\134", "\\");
    }
}
