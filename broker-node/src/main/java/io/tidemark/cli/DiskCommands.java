package io.tidemark.cli;

import picocli.CommandLine.Command;

/** The commands for the disks of brokers. */
@Command(
        name = "disk",
        description = "Lists, brings in, empties and gives up the disks of brokers.",
        subcommands = {
            DiskList.class,
            DiskOnline.class,
            DiskFormat.class,
            DiskForget.class,
            DiskDrain.class,
            DiskUncordon.class
        })
final class DiskCommands {}
