package io.tidemark.server;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.config.ControllerConfig;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.app.ControllerNode;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.ratis.MigrationOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Migrates the metadata of {@code tidemark standalone} without an operator's command, since no other node shares it. It first
 * keeps a copy beside the node's directory.
 */
record OwnMigration(ControllerConfig config, NodeDirectory directory, ControllerNode controller) {
    static final String COPY = "metadata-before-migration";

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

    /** Blocks until the controller is active, and its metadata needs no migration. */
    void run() throws IOException, InterruptedException {
        while (!controller.leads()) {
            Thread.sleep(LOOK_AGAIN);
        }
        if (MetadataLevel.needsMigration(controller.image().level())) {
            System.out.println("kept a copy of the metadata in " + keepCopy());
            new MigrationOrder(config.voters(), directory.clusterId(), config.rpc(), Optional.empty())
                    .give(PATIENCE, System.out::println)
                    .forEach(System.out::println);
        }
    }

    /**
     * The controller writes no entry meanwhile. An earlier copy is replaced: its migration has not happened, and the copy may
     * be incomplete or outdated.
     */
    private Path keepCopy() throws IOException {
        Path copy = directory.path().resolveSibling(COPY);
        if (Files.exists(copy)) {
            MoreFiles.deleteRecursively(copy, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        Files.createDirectory(copy);
        for (String part : List.of("meta.properties", NodeFiles.QUORUM, NodeFiles.HISTORY)) {
            if (Files.exists(directory.path().resolve(part))) {
                copy(directory.path().resolve(part), copy.resolve(part));
            }
        }
        Folders.sync(copy);
        Folders.sync(copy.getParent());
        return copy;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        if (!Files.isDirectory(from)) {
            Folders.syncFile(to);
            return;
        }
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                copy(entry, to.resolve(entry.getFileName()));
            }
        }
        Folders.sync(to);
    }
}
