package io.tidemark.cli;

import picocli.CommandLine.Command;

@Command(name = "uncordon", description = "Lets a disk take new replicas again. Moves that were ordered go on.")
final class DiskUncordon extends DiskOrder {

    @Override
    void run(Directories directories) {
        String path = directories.path(typed);
        directories.cordon(path, false);
        report(path, "uncordoned", "");
    }
}
