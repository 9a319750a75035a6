package io.tidemark.quorum.inspect;

import io.tidemark.config.OwnCommand;
import io.tidemark.node.Moment;
import io.tidemark.node.ResolvedCluster;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Reads the metadata log of a running cluster or of a controller's directory, and answers questions about it. */
@Command(
        name = MetadataTool.NAME,
        customSynopsis =
                "tidemark metadata COMMAND [ARGUMENTS] [--inventory FILE] [--data DIR] [--node N] [--dir DIR]... [--bundle FILE]",
        description = {
            "Shows what the controllers decided, when and why. Reads the metadata log.",
            "By default it asks any running controller of the inventory, and reads the first one's directory if none runs. verify reads all controllers.",
            "A point is a time (10:42, 2026-11-30T12:03:04, or -5m for five minutes ago) or an index. COMMAND --help shows the options, and docs/reference/metadata-log.md explains everything. TIDEMARK_TOOL_HEAP_OPTS sets the heap (-Xmx1g)."
        },
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:done, and no damage found", "1:damage found, or the command failed", "2:usage"},
        subcommands = {
            DumpCommand.class,
            ShowCommand.class,
            DiffCommand.class,
            WhyCommand.class,
            WatchCommand.class,
            ExportCommand.class,
            VerifyCommand.class
        },
        footer = {"", "Examples:", "  tidemark metadata why --from -5m", "  tidemark metadata show --at -5m"})
public final class MetadataTool implements Runnable {

    static final String NAME = "tidemark metadata";

    private static final Pattern SOURCE = Pattern.compile("--(inventory|data|node|dir|bundle)(=.*)?");

    @Mixin
    final SourceOptions source = new SourceOptions();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    @Spec
    private CommandSpec spec;

    final Optional<ResolvedCluster> cluster;

    /** The command with the options that name the log, so that examples and hints can be pasted. */
    final String called;

    private final PrintStream out;
    private final PrintStream err;
    private final boolean outTerminal;
    private final boolean errTerminal;

    private MetadataTool(
            Optional<ResolvedCluster> cluster,
            String called,
            PrintStream out,
            PrintStream err,
            boolean outTerminal,
            boolean errTerminal) {
        this.cluster = cluster;
        this.called = called;
        this.out = out;
        this.err = err;
        this.outTerminal = outTerminal;
        this.errTerminal = errTerminal;
    }

    /** Returns the exit status. Without a cluster, the arguments must name the source. */
    public static int run(
            Optional<ResolvedCluster> cluster,
            PrintStream out,
            PrintStream err,
            boolean outTerminal,
            boolean errTerminal,
            String... arguments) {
        String called = called(arguments);
        CommandLine command = new CommandLine(new MetadataTool(cluster, called, out, err, outTerminal, errTerminal));
        command.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        command.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        command.setExecutionExceptionHandler(LogOptions::failed);
        command.setParameterExceptionHandler(LogOptions::misused);
        command.setUsageHelpLongOptionsMaxWidth(30).setUsageHelpWidth(120).setCaseInsensitiveEnumValuesAllowed(true);
        command.getSubcommands().values().forEach(below -> describe(below, called));
        // Only diff takes a time without an option before it. The parser would take -5m there for an option.
        boolean diff = List.of(arguments).contains("diff");
        return command.execute(Stream.of(arguments)
                .map(word -> diff && word.startsWith("-") && Moment.isRelative(word) ? "now" + word : word)
                .toArray(String[]::new));
    }

    private static String called(String... arguments) {
        List<String> words = new ArrayList<>(List.of("metadata"));
        for (int i = 0; i < arguments.length; i++) {
            if (SOURCE.matcher(arguments[i]).matches()) {
                words.add(arguments[i]);
                if (!arguments[i].contains("=") && i + 1 < arguments.length) {
                    words.add(arguments[++i]);
                }
            }
        }
        return OwnCommand.of(words.toArray(String[]::new));
    }

    /** Adds the options that were given to the examples of a command. */
    private static void describe(CommandLine command, String called) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.footer(Stream.of(usage.footer())
                // The help is a format.
                .map(line -> line.replace(NAME, called.replace("%", "%%")))
                .toArray(String[]::new));
    }

    PrintStream out() {
        return out;
    }

    PrintStream err() {
        return err;
    }

    boolean outTerminal() {
        return outTerminal;
    }

    boolean errTerminal() {
        return errTerminal;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "expected a command: why, show, diff, dump, watch, export or verify");
    }
}
