package io.tidemark.tool.cli.disk;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark disk}. A disk is one entry of a broker's {@code log.dirs}. */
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
public final class DiskCommands {}
