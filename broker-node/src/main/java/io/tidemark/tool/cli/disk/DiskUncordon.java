package io.tidemark.tool.cli.disk;

import picocli.CommandLine.Command;

/** Runs {@code tidemark disk uncordon}: lets a log directory take new replicas again, as after a drain. */
@Command(name = "uncordon", description = "Lets a disk take new replicas again. Moves that were ordered go on.")
final class DiskUncordon extends DiskOrder {

    @Override
    void run(Directories directories) {
        String path = directories.path(typed);
        directories.cordon(path, false);
        report(path, "uncordoned", "");
    }
}
