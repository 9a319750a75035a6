package io.tidemark.tool.cli.topic;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark topic}. */
@Command(
        name = "topic",
        description = "Lists, describes and changes topics.",
        subcommands = {
            TopicList.class,
            TopicDescribe.class,
            TopicCreate.class,
            TopicConfig.class,
            TopicGrow.class,
            TopicTrim.class,
            TopicDelete.class,
            DeletedList.class,
            TopicRestore.class,
            TopicPurge.class
        })
public final class TopicCommands {}
