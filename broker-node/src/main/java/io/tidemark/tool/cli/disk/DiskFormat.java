package io.tidemark.tool.cli.disk;

import io.tidemark.model.metadata.OwnResource;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Runs {@code tidemark disk format}: has a running broker format and use an empty disk at the path of an offline log
 * directory. It asks first, because the logs of the replaced disk then count as lost.
 */
@Command(name = "format", description = "Brings in a new, empty disk, and gives up the one that it replaces.")
final class DiskFormat extends DiskOrder {
    @Mixin
    private Confirmation confirmation;

    @Override
    void run(Directories directories) throws IOException {
        String path = directories.path(typed);
        if (directories.isOnline(path)) {
            throw new Failure(path + OwnResource.FORMATTED + "; 'tidemark disk drain' empties it");
        }
        confirmation.require(terminal, directories.loss(path));
        directories.order(OwnResource.DISK_FORMAT, path);
        report(path, "online", "");
    }
}
