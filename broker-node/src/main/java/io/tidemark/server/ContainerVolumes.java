package io.tidemark.server;

import com.google.common.base.Splitter;
import io.tidemark.node.check.Mount;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the volume that a container's node keeps its data in, for {@link ContainerSettings}. A volume that the user has
 * mounted goes before the image's own, which has no name and so is lost with its container.
 */
final class ContainerVolumes {
    private static final String OF_IMAGE = "var/lib/kafka/data";
    private static final String BITNAMI = "bitnami";
    private static final String OF_BITNAMI = BITNAMI + "/kafka/data";
    /** Kafka's defaults. The image lacks these folders, so one that exists is a volume for the data. */
    private static final List<String> OF_KAFKA = List.of("tmp/kafka-logs", "tmp/kraft-combined-logs");

    private final Path root;
    private final boolean hasBitnamis;

    /** @param root of the container's file system */
    ContainerVolumes(Path root) {
        this.root = root;
        this.hasBitnamis = isMounted(root);
    }

    /** The image has Bitnami's folders, so that a new volume there belongs to the node's user. */
    private static boolean isMounted(Path root) {
        try {
            String table = new String(Files.readAllBytes(root.resolve("proc/self/mountinfo")), StandardCharsets.UTF_8);
            return Mount.of(Path.of("/", OF_BITNAMI), table).point().startsWith("/" + BITNAMI);
        } catch (IOException e) {
            return hasData(root.resolve(OF_BITNAMI));
        }
    }

    /** Returns the directory of a node whose settings name none. */
    Path usual() {
        return OF_KAFKA.stream()
                .map(root::resolve)
                .filter(Files::isDirectory)
                .findFirst()
                .orElse(root.resolve(hasBitnamis ? OF_BITNAMI : OF_IMAGE));
    }

    /**
     * Returns why the node must not start in {@link #usual}: another directory has data. Releases up to 0.5 left Bitnami's
     * volume unused, so its data may be older than that of the other one.
     */
    Optional<String> problemOfUsual() {
        Path usual = usual();
        if (hasData(usual) && !usual.equals(root.resolve(OF_BITNAMI))) {
            return Optional.empty();
        }
        return withData()
                .filter(other -> !other.equals(usual))
                .findFirst()
                .map(other -> "this node has data in " + other + ", but a volume is mounted for " + usual
                        + ". Do not remove the container, because that may lose the data. Copy it into the volume, and set"
                        + " KAFKA_LOG_DIRS to the directory that counts (docs/operating/containers.md)");
    }

    /** Releases up to 0.4 ignored Bitnami's variables, so one of them may lead away from the data. */
    Optional<String> problemOf(String variable, String directories) {
        if (!variable.startsWith(ContainerVariables.BITNAMI)
                || paths(directories).anyMatch(ContainerVolumes::hasData)) {
            return Optional.empty();
        }
        return withData()
                .findFirst()
                .map(other -> variable + " names blank directories, but this node has its data in " + other
                        + "; remove the variable, or move the data there");
    }

    /** Returns a warning if the settings leave Bitnami's volume unused. */
    Optional<String> warningOf(String directories) {
        return hasBitnamis && paths(directories).noneMatch(path -> path.startsWith(root.resolve(BITNAMI)))
                ? Optional.of("the data is in " + directories + ", and not in the volume for /" + OF_BITNAMI)
                : Optional.empty();
    }

    private Stream<Path> withData() {
        return Stream.concat(OF_KAFKA.stream(), Stream.of(OF_IMAGE, OF_BITNAMI))
                .map(root::resolve)
                .filter(ContainerVolumes::hasData);
    }

    private static Stream<Path> paths(String directories) {
        return Splitter.on(',').trimResults().splitToStream(directories).map(Path::of);
    }

    /** Logs count also without their identity, and so does a directory that the node may not list. */
    private static boolean hasData(Path directory) {
        File folder = directory.toFile();
        String[] names = folder.list();
        return names == null
                ? folder.isDirectory()
                : Arrays.stream(names).anyMatch(name -> !name.startsWith(".") && !name.equals("lost+found"));
    }
}
