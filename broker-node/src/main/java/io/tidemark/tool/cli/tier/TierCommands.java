package io.tidemark.tool.cli.tier;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark tier}. */
@Command(
        name = "tier",
        description = "Shows, checks and repairs the cold tier.",
        subcommands = {ShowTier.class, VerifyTier.class, RebuildTier.class, SkipLost.class, AdoptTier.class})
public final class TierCommands {}
