package io.tidemark.tool.cli;

import io.tidemark.config.Typos;
import io.tidemark.node.ResolvedCluster;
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
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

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
            case "status" -> OptionalInt.of(StatusTool.run(asked(), TerminalStream.standardOut(), rest));
            case "why" -> OptionalInt.of(WhyTool.run(asked().healthOfBrokers(), TerminalStream.standardOut(), rest));
            case "quorum" ->
                OptionalInt.of(QuorumTool.run(ResolvedCluster.ofProcess().orElseThrow(), System.out, System.err, rest));
            case "secure" -> OptionalInt.of(SecureTool.run(System.out, System.err, rest));
            case "console" -> OptionalInt.of(ConsoleAddress.run(asked(), List.of(rest)));
            case "stand-in" -> OptionalInt.of(StandIn.run(rest));
            case "node-file" -> OptionalInt.of(NodeFileTool.run(rest));
            case "log" ->
                buffered(out -> LogTool.run(
                        ResolvedCluster.ofProcess(), out, TerminalStream.of(System.err, isTerminal(2)), rest));
            case "metadata" ->
                buffered(out -> MetadataTool.run(
                        ResolvedCluster.ofProcess(), out, System.err, isTerminal(1), isTerminal(2), rest));
            case "nearest" ->
                buffered(out -> {
                    out.print(Typos.hint(
                            rest[0],
                            Stream.of(rest).skip(1).flatMap(String::lines).toList()));
                    return 0;
                });
            default -> OptionalInt.empty();
        };
    }

    /** Returns the cluster for a command that asks its health ports. */
    private static ResolvedCluster asked() {
        ResolvedCluster cluster = ResolvedCluster.ofProcess().orElseThrow();
        cluster.noteUnasked(System.err);
        return cluster;
    }

    /** The launcher knows which streams are terminals, and lists their numbers in a system property. */
    static boolean isTerminal(int stream) {
        return System.getProperty("tidemark.terminals", "").contains(String.valueOf(stream));
    }

    private static OptionalInt buffered(ToIntFunction<PrintStream> command) {
        PrintStream out = TerminalStream.of(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16), isTerminal(1));
        int status = command.applyAsInt(out);
        out.flush();
        return OptionalInt.of(status);
    }
}
