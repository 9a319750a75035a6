package io.tidemark.tool.cli.check;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark store}. */
@Command(
        name = "store",
        description = "Examines a directory or a bucket for backups or for the cold tier.",
        subcommands = CheckStore.class)
public final class StoreCommands {}
