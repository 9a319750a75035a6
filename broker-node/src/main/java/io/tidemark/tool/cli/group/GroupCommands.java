package io.tidemark.tool.cli.group;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark group}, which serve consumer, streams and share groups. */
@Command(
        name = "group",
        description = "Lists, describes and changes consumer groups.",
        subcommands = {GroupList.class, GroupDescribe.class, GroupLag.class, GroupSeek.class, GroupDelete.class})
public final class GroupCommands {}
