package io.tidemark.tool.cli.disk;

import io.tidemark.model.metadata.OwnResource;
import picocli.CommandLine.Command;

/** Runs {@code tidemark disk online}: has a running broker reopen a log directory that has failed or was missing. */
@Command(name = "online", description = "Brings a disk back that has failed or was missing.")
final class DiskOnline extends DiskOrder {

    @Override
    void run(Directories directories) {
        String path = directories.path(typed);
        directories.order(OwnResource.DISK_ONLINE, path);
        report(path, "online", "");
    }
}
