package io.tidemark.tool.cli.mirror;

import picocli.CommandLine.Command;

/** Groups the subcommands of {@code tidemark mirror}. */
@Command(
        name = "mirror",
        description = "Copies the topics of another cluster with equal offsets, and switches over to the copy.",
        subcommands = {
            StartMirror.class,
            ShowMirrors.class,
            VerifyMirror.class,
            SwitchMirror.class,
            UndoSwitch.class,
            RewindMirror.class,
            DropTopics.class,
            RejoinTwin.class,
            UnsealTopics.class,
            FinishMirror.class
        })
public final class MirrorCommands {}
