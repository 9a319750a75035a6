package io.tidemark.quorum.inspect;

import io.tidemark.node.Moment;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Reads the metadata log of a running cluster or of a controller's directory, and answers questions about it. */
@Command(
        name = MetadataTool.NAME,
        mixinStandardHelpOptions = true,
        description = "Reads the metadata log of a running cluster, or of a controller's directory.",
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
    /** Of the script that starts this program: nobody calls the program itself. */
    static final String NAME = "tidemark metadata";

    /** Options of the script, which it accepts before and after the command. */
    private static final String SOURCE = "%nWhere it reads, by default the cluster of the inventory:%n"
            + "      --inventory FILE       another cluster; --data DIR if its data is elsewhere%n"
            + "      --node N               controller N, or its directory if it does not run%n"
            + "      --dir DIR              a controller's directory, or a copy of it%n"
            + "      --bundle FILE          an archive of tidemark cluster bundle%n"
            + "      --controllers ID@HOST:PORT,... --cluster-id ID%n"
            + "                             a running cluster without an inventory%n";

    @Spec
    private CommandSpec spec;

    private final PrintStream out;
    private final PrintStream err;
    private final boolean outTerminal;
    private final boolean errTerminal;

    private MetadataTool(PrintStream out, PrintStream err, boolean outTerminal, boolean errTerminal) {
        this.out = out;
        this.err = err;
        this.outTerminal = outTerminal;
        this.errTerminal = errTerminal;
    }

    /** Returns the exit status. */
    public static int run(
            PrintStream out, PrintStream err, boolean outTerminal, boolean errTerminal, String... arguments) {
        CommandLine command = new CommandLine(new MetadataTool(out, err, outTerminal, errTerminal));
        command.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        command.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        command.setExecutionExceptionHandler(LogOptions::failed);
        command.setParameterExceptionHandler(LogOptions::misused);
        command.setUsageHelpLongOptionsMaxWidth(30);
        command.getSubcommands().values().forEach(MetadataTool::describe);
        // Only diff takes a time without an option before it. The parser would take -5m there for an option.
        boolean diff = List.of(arguments).contains("diff");
        return command.execute(Stream.of(arguments)
                .map(word -> diff && word.startsWith("-") && Moment.isRelative(word) ? "now" + word : word)
                .toArray(String[]::new));
    }

    /** How the script was called, with the options that name the log, so that examples and hints can be pasted. */
    static String called() {
        return System.getProperty("tidemark.tool.command", NAME);
    }

    /** Adds the script's own options to the help of a command, and the options that were given to its examples. */
    private static void describe(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.footer(Stream.of(usage.footer())
                // The help is a format.
                .map(line -> line.replace(NAME, called().replace("%", "%%")))
                .toArray(String[]::new));
        List<String> keys = new ArrayList<>(command.getHelpSectionKeys());
        keys.add(keys.indexOf(UsageMessageSpec.SECTION_KEY_FOOTER_HEADING), "source");
        command.getHelpSectionMap().put("source", help -> String.format(SOURCE));
        command.setHelpSectionKeys(keys);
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
