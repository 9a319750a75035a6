package io.tidemark.tool.log;

import io.tidemark.node.Durations;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The command line behind {@code scripts/log.sh}. Its subcommands inspect, verify and compare partition logs directly
 * in the data directories of brokers, which may be running, and have damage repaired or skipped.
 */
@Command(
        name = "tidemark log",
        mixinStandardHelpOptions = true,
        description = "Reads the logs of partitions from the data directories of brokers.",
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
    private final PrintStream out;
    private final PrintStream err;

    private LogTool(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** Returns the exit status. */
    public static int run(PrintStream out, PrintStream err, String... arguments) {
        CommandLine command = new CommandLine(new LogTool(out, err))
                .registerConverter(
                        Duration.class,
                        text -> Durations.timeout(text, why -> new CommandLine.TypeConversionException(why)));
        command.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        command.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        command.setExecutionExceptionHandler((problem, failed, parsed) -> {
            err.println("tidemark log: " + words(problem));
            return 1;
        });
        command.setUsageHelpLongOptionsMaxWidth(30);
        return command.execute(arguments);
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
                new CommandLine(this), "expected a command: inspect, verify, compare, repair or skip");
    }
}
