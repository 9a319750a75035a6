package io.tidemark.node.check;

import io.tidemark.model.codec.Json;
import io.tidemark.node.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A data directory of a node, and the file system that holds it.
 *
 * @param ofController true if the directory holds the metadata log, and false if it holds partitions
 * @param device equal for the directories of a machine that lie on one disk, also in different partitions of that disk
 * @param fileSystem equal for the directories of a machine that share their free space
 * @param problem the reason why the node cannot use the directory; empty if it can
 */
public record Volume(
        String path,
        boolean ofController,
        String type,
        List<String> options,
        String device,
        String fileSystem,
        long totalBytes,
        long usableBytes,
        String problem)
        implements Json.Output {
    static Volume of(Path directory, boolean ofController) {
        try {
            Path real = nearestExisting(directory).toRealPath();
            DiskSpace space = DiskSpace.of(real);
            Mount mount = Mount.of(real, ProcessFacts.kernelFile("self/mountinfo"));
            return new Volume(
                    directory.toString(),
                    ofController,
                    mount.type(),
                    // An option with a value can name a server or a user, and no rule needs one but this.
                    mount.options().stream()
                            .filter(option -> !option.contains("=") || option.startsWith("barrier="))
                            .distinct()
                            .toList(),
                    device(mount, Path.of("/sys/dev/block")).orElse(space.volume()),
                    space.volume(),
                    space.total(),
                    space.usable(),
                    Files.isWritable(real) ? "" : "the node's user cannot write to " + real);
        } catch (IOException e) {
            return new Volume(
                    directory.toString(), ofController, "", List.of(), "", "", 0, 0, "it cannot be opened: " + e);
        }
    }

    /** Before the first start a data directory may not exist. It will then be created inside the returned folder. */
    static Path nearestExisting(Path directory) {
        Path path = directory.toAbsolutePath();
        while (path.getParent() != null && Files.notExists(path)) {
            path = path.getParent();
        }
        return path;
    }

    /** Follows a logical volume or a partition to its disk. A volume over several disks counts as a device of its own. */
    static Optional<String> device(Mount mount, Path blockDevices) throws IOException {
        Path link = blockDevices.resolve(mount.number());
        if (mount.number().isEmpty() || !Files.exists(link)) {
            return Optional.of(mount.source()).filter(source -> source.startsWith("/dev/"));
        }
        Path device = link.toRealPath();
        for (List<Path> below = below(device); below.size() == 1; below = below(device)) {
            device = below.get(0).toRealPath();
        }
        Path disk = Files.exists(device.resolve("partition")) ? device.getParent() : device;
        return Optional.of("/dev/" + disk.getFileName());
    }

    private static List<Path> below(Path device) throws IOException {
        Path folder = device.resolve("slaves");
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> devices = Files.list(folder)) {
            return devices.toList();
        }
    }
}
