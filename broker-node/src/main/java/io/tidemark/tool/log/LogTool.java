package io.tidemark.tool.log;

import io.tidemark.broker.storage.directory.StoredDirectories;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.node.Durations;
import io.tidemark.node.ResolvedCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The command {@code tidemark log}. Its subcommands inspect, verify and compare partition logs directly
 * in the data directories of brokers, which may be running, and have damage repaired or skipped.
 */
@Command(
        name = "tidemark log",
        customSynopsis =
                "tidemark log [--inventory FILE] [--data DIR] [--node N]... [--dir DIR]... COMMAND [TOPIC [PARTITION]] [OPTIONS]",
        description = {
            "Reads the logs of partitions from the data directories of brokers: what they contain, and whether they are damaged.",
            "By default it reads all brokers of the inventory that are on this machine. They may be running."
        },
        footer = {
            "",
            "COMMAND --help shows the options. TIDEMARK_TOOL_HEAP_OPTS sets the heap (-Xmx256m).",
            "",
            "Examples:",
            "  tidemark log verify",
            "  tidemark log compare orders",
            "  tidemark log --node 2 inspect orders 0 --batches --from 1200 --to 1300"
        },
        subcommands = {
            InspectCommand.class,
            VerifyCommand.class,
            CompareCommand.class,
            RepairCommand.class,
            SkipCommand.class
        },
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:done, no damage and no difference found",
            "1:damage or a difference found, something was not read, or the command failed",
            "2:usage"
        })
public final class LogTool implements Runnable {
    @Mixin
    final LogSources sources = new LogSources();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "prints this help")
    private boolean help;

    @Spec
    private CommandSpec spec;

    final Optional<ResolvedCluster> cluster;
    final StoredDirectories directories = new StoredDirectories(RealDisk.readOnly());
    private final PrintStream out;
    private final PrintStream err;

    private LogTool(Optional<ResolvedCluster> cluster, PrintStream out, PrintStream err) {
        this.cluster = cluster;
        this.out = out;
        this.err = err;
    }

    /** Returns the exit status. Without a cluster, the arguments must name directories. */
    public static int run(Optional<ResolvedCluster> cluster, PrintStream out, PrintStream err, String... arguments) {
        LogTool tool = new LogTool(cluster, out, err);
        CommandLine command = new CommandLine(tool)
                .registerConverter(
                        Duration.class,
                        text -> Durations.timeout(text, why -> new CommandLine.TypeConversionException(why)));
        command.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        command.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        command.setExecutionExceptionHandler((problem, failed, parsed) -> {
            err.println("tidemark log: " + words(problem));
            return 1;
        });
        command.setUsageHelpLongOptionsMaxWidth(30).setUsageHelpWidth(120);
        try (tool.directories) {
            return command.execute(arguments);
        }
    }

    /** Completes the messages of file errors, which are often only the name of the file. */
    static String words(Exception problem) {
        if (problem instanceof NoSuchFileException missing) {
            return missing.getMessage() + ": no such file or folder";
        } else if (problem instanceof NotDirectoryException file) {
            return file.getMessage() + ": not a folder";
        } else if (problem instanceof AccessDeniedException denied) {
            return denied.getMessage() + ": permission denied";
        }
        return problem instanceof IOException ? problem.getMessage() : problem.toString();
    }

    PrintStream out() {
        return out;
    }

    PrintStream err() {
        return err;
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "expected a command: inspect, verify, compare, repair or skip");
    }
}
