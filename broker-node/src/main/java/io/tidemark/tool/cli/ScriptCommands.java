package io.tidemark.tool.cli;

import io.tidemark.node.TerminalStream;
import io.tidemark.quorum.app.QuorumTool;
import io.tidemark.quorum.inspect.MetadataTool;
import io.tidemark.quorum.status.StatusTool;
import io.tidemark.tool.check.bundle.StandIn;
import io.tidemark.tool.log.LogTool;
import io.tidemark.tool.secure.SecureTool;
import io.tidemark.tool.status.ConsoleAddress;
import io.tidemark.tool.status.NodeFileTool;
import io.tidemark.tool.status.WhyTool;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;

/**
 * The subcommands that a script calls after it has found the cluster. Each has a parser and exit statuses of its own, and its
 * classes are loaded only when it is named.
 */
final class ScriptCommands {
    private ScriptCommands() {}

    /** Returns the exit status; nothing if the first word names none of these commands. */
    static OptionalInt run(String... words) throws InterruptedException {
        String[] rest = Arrays.copyOfRange(words, 1, words.length);
        return switch (words[0]) {
            case "status" -> OptionalInt.of(StatusTool.run(TerminalStream.standardOut(), rest));
            case "why" -> OptionalInt.of(WhyTool.run(TerminalStream.standardOut(), rest));
            case "quorum" -> OptionalInt.of(QuorumTool.run(System.out, System.err, rest));
            case "secure" -> OptionalInt.of(SecureTool.run(System.out, System.err, rest));
            case "console" -> OptionalInt.of(ConsoleAddress.run(rest[0]));
            case "stand-in" -> OptionalInt.of(StandIn.run(rest));
            case "node-file" -> OptionalInt.of(NodeFileTool.run(rest));
            case "log" -> buffered(System.console() != null, out -> LogTool.run(out, System.err, rest));
            case "metadata" -> {
                // The script knows which streams are terminals.
                boolean outTerminal = Boolean.getBoolean("tidemark.terminal.out");
                boolean errTerminal = Boolean.getBoolean("tidemark.terminal.err");
                yield buffered(outTerminal, out -> MetadataTool.run(out, System.err, outTerminal, errTerminal, rest));
            }
            default -> OptionalInt.empty();
        };
    }

    private static OptionalInt buffered(boolean terminal, ToIntFunction<PrintStream> command) {
        PrintStream out = TerminalStream.of(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16), terminal);
        int status = command.applyAsInt(out);
        out.flush();
        return OptionalInt.of(status);
    }
}
