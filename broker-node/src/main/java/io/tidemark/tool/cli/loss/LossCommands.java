package io.tidemark.tool.cli.loss;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark loss}. */
@Command(
        name = "loss",
        description = "Lists and dismisses the notices of records that an unclean election may have lost.",
        subcommands = {LossList.class, LossDismiss.class})
public final class LossCommands {}
