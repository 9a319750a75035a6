package io.tidemark.tool.cli.backup;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark backup}. */
@Command(
        name = "backup",
        description = "Backs up the cluster to a directory or a bucket, and restores it.",
        subcommands = {
            BackupCreate.class,
            BackupRestore.class,
            BackupList.class,
            BackupVerify.class,
            BackupPrune.class,
        })
public final class BackupCommands {}
