package io.tidemark.cli;

import picocli.CommandLine.Command;

/** The commands for consumer groups. */
@Command(
        name = "group",
        description = "Lists, describes and changes consumer groups.",
        subcommands = {GroupList.class, GroupDescribe.class, GroupLag.class, GroupSeek.class, GroupDelete.class})
final class GroupCommands {}
