package io.tidemark.tool.cli.disk;

import io.tidemark.model.metadata.OwnResource;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Runs {@code tidemark disk forget}: declares an offline log directory as lost, so that the cluster stops waiting for
 * its replicas. It asks first, because the directory may hold the last copy of a partition.
 */
@Command(
        name = "forget",
        description = "Gives up an offline disk, also the last copies on it. PATH may be the disk's id.")
final class DiskForget extends DiskOrder {
    @Mixin
    private Confirmation confirmation;

    @Override
    void run(Directories directories) throws IOException {
        Optional<String> listed = directories.find(typed);
        String path = listed.orElse(typed);
        if (listed.isPresent() && directories.isOnline(path)) {
            throw new Failure(
                    path + " is online; 'tidemark disk drain' empties it. Name a former disk of that path by its id");
        }
        confirmation.require(terminal, directories.loss(path));
        directories.order(OwnResource.DISK_FORGET, path);
        report(path, "forgotten", "");
    }
}
