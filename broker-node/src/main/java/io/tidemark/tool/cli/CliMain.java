package io.tidemark.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.node.Durations;
import io.tidemark.node.Position;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.TerminalStream;
import io.tidemark.tool.cli.apply.Apply;
import io.tidemark.tool.cli.apply.Diff;
import io.tidemark.tool.cli.apply.Export;
import io.tidemark.tool.cli.backup.BackupCommands;
import io.tidemark.tool.cli.balance.Balance;
import io.tidemark.tool.cli.balance.Retire;
import io.tidemark.tool.cli.certificate.ControllerCertificates;
import io.tidemark.tool.cli.check.ClusterCommands;
import io.tidemark.tool.cli.check.StoreCommands;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Terminal;
import io.tidemark.tool.cli.disk.DiskCommands;
import io.tidemark.tool.cli.group.GroupCommands;
import io.tidemark.tool.cli.hold.HoldCluster;
import io.tidemark.tool.cli.hold.RollCluster;
import io.tidemark.tool.cli.latency.ShowLatency;
import io.tidemark.tool.cli.loss.LossCommands;
import io.tidemark.tool.cli.mirror.MirrorCommands;
import io.tidemark.tool.cli.record.Consume;
import io.tidemark.tool.cli.record.Produce;
import io.tidemark.tool.cli.tier.TierCommands;
import io.tidemark.tool.cli.topic.TopicCommands;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The main class of the commands of {@code tidemark} that are written in Java. It parses the arguments, runs the
 * command, and turns a failure into one line and an exit status. The launcher, a shell script named {@code tidemark},
 * starts this class; it answers {@code tidemark --help} and runs the scripted commands itself.
 */
@Command(name = "tidemark")
public final class CliMain implements Terminal.Owner {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "prints this help")
    private boolean help;

    private final Terminal terminal;

    private CliMain(Terminal terminal) {
        this.terminal = terminal;
    }

    public static void main(String[] arguments) throws InterruptedException {
        ProcessStart.begin();
        if (arguments.length > 0) {
            Preloading.beginFor(arguments[0]);
            ScriptCommands.run(arguments).ifPresent(System::exit);
        }

        Terminal terminal = new Terminal(
                System.in,
                TerminalStream.of(
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16),
                        ScriptCommands.isTerminal(1)),
                TerminalStream.of(new FileOutputStream(FileDescriptor.err), ScriptCommands.isTerminal(2)),
                System.getenv(),
                ScriptCommands.isTerminal(0) && ScriptCommands.isTerminal(2),
                ScriptCommands.isTerminal(2));
        System.exit(run(terminal, arguments));
    }

    /** Returns 0, 1 after a failure, and 2 after wrong usage. */
    public static int run(Terminal terminal, String... arguments) {
        if (Stream.of(arguments).anyMatch(word -> word.indexOf('\uFFFD') >= 0)) {
            terminal.note("tidemark: an argument is not in the encoding of the locale; check LANG and LC_ALL");
            return 2;
        }
        int status = parser(terminal, arguments.length == 0 ? "" : arguments[0]).execute(arguments);
        terminal.out().flush();
        return status;
    }

    /** Builds the parser. If {@code first} names a command, only that one is added, which shortens the start. */
    static CommandLine parser(Terminal terminal, String first) {
        CommandLine parser = new CommandLine(new CliMain(terminal));
        Map<String, Class<?>> commands = commands();
        new TreeMap<>(commands).forEach((name, type) -> {
            // Only a script calls hold and roll, so they are neither listed nor completed.
            if (name.equals(first)
                    || (!commands.containsKey(first) && type != HoldCluster.class && type != RollCluster.class)) {
                parser.addSubcommand(name, type);
            }
        });
        return parser.setOut(new PrintWriter(terminal.out(), true, UTF_8))
                .setErr(new PrintWriter(terminal.err(), true, UTF_8))
                // A key, a header or a name may begin with '@' or contain "${".
                .setExpandAtFiles(false)
                .setInterpolateVariables(false)
                .setUsageHelpWidth(110)
                .setUsageHelpLongOptionsMaxWidth(32)
                .registerConverter(
                        Position.class, text -> Position.parse(text, ZoneId.systemDefault(), CliMain::wrongValue))
                .registerConverter(Duration.class, text -> Durations.timeout(text, CliMain::wrongValue))
                .setParameterExceptionHandler((wrong, words) -> {
                    terminal.note("tidemark: " + wrong.getMessage());
                    CommandLine command = wrong.getCommandLine();
                    CommandLine.UnmatchedArgumentException.printSuggestions(wrong, command.getErr());
                    terminal.note(
                            command.getSubcommands().isEmpty()
                                    ? "'" + command.getCommandSpec().qualifiedName() + " --help' explains the options"
                                    : "the commands are: "
                                            + String.join(
                                                    ", ",
                                                    command.getSubcommands().keySet()));
                    return 2;
                })
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    String reason = Failure.describe(failure);
                    if (!reason.equals(Failure.SILENT)) {
                        terminal.note("tidemark: " + reason);
                    }
                    int least = command.getCommandSpec().exitCodeOnExecutionException();
                    return failure instanceof Failure own ? Math.max(least, own.status) : least;
                });
    }

    /** Java loads these classes when this method runs, and a {@link ScriptCommands script's command} needs none of them. */
    private static Map<String, Class<?>> commands() {
        return Map.ofEntries(
                Map.entry("topic", TopicCommands.class),
                Map.entry("export", Export.class),
                Map.entry("diff", Diff.class),
                Map.entry("apply", Apply.class),
                Map.entry("produce", Produce.class),
                Map.entry("consume", Consume.class),
                Map.entry("group", GroupCommands.class),
                Map.entry("balance", Balance.class),
                Map.entry("latency", ShowLatency.class),
                Map.entry("retire", Retire.class),
                Map.entry("disk", DiskCommands.class),
                Map.entry("tier", TierCommands.class),
                Map.entry("loss", LossCommands.class),
                Map.entry("backup", BackupCommands.class),
                Map.entry("certificates", ControllerCertificates.class),
                Map.entry("store", StoreCommands.class),
                Map.entry("cluster", ClusterCommands.class),
                Map.entry("hold", HoldCluster.class),
                Map.entry("roll", RollCluster.class),
                Map.entry("mirror", MirrorCommands.class));
    }

    /** Java 25 crashes while it writes the class archive if a method reference names this constructor of picocli. */
    private static RuntimeException wrongValue(String message) {
        return new CommandLine.TypeConversionException(message);
    }

    @Override
    public Terminal terminal() {
        return terminal;
    }
}
