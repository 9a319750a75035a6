package io.tidemark.quorum.inspect;

import io.tidemark.config.Typos;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.quorum.files.BundleSource;
import io.tidemark.quorum.files.DirectorySource;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.ratis.LiveSource;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The options that all commands of the tool share: the source of the log and the output format. */
final class LogOptions {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    @Option(names = "--json", description = "print JSON (docs/reference/metadata-log-json.md has the schema)")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** The running cluster, once it is chosen. A watch returns to it when its controller stops. */
    private Optional<ResolvedCluster> running = Optional.empty();

    private MetadataTool main() {
        return (MetadataTool) command.root().userObject();
    }

    Output output() {
        MetadataTool main = main();
        return new Output(main.out(), main.err(), json, main.outTerminal(), main.errTerminal());
    }

    /** Opens the selected source. */
    MetadataSource open(Output output) throws IOException {
        SourceOptions source = main().source;
        if (source.directories.size() > 1) {
            throw usage("this command takes one --dir");
        }
        if (source.bundle != null) {
            if (!source.directories.isEmpty()) {
                throw usage("--bundle excludes --dir");
            }
            return new BundleSource(source.bundle);
        }
        return source.directories.isEmpty() && running().isPresent()
                ? live(output)
                : new DirectorySource(directories(false).getFirst(), output::finding);
    }

    /** Opens all selected sources. For a running cluster these are all controllers that answer, or the selected one. */
    List<MetadataSource> openAll(Output output) throws IOException {
        if (main().source.bundle != null) {
            throw usage("this command needs the controllers themselves, or their directories; a bundle has one copy");
        }
        List<MetadataSource> sources = new ArrayList<>();
        for (Path directory : running().isPresent() ? main().source.directories : directories(true)) {
            sources.add(new DirectorySource(directory, output::finding));
        }
        if (running.isPresent() && main().source.node != null) {
            sources.add(live(output));
        } else if (running.isPresent()) {
            ResolvedCluster cluster = running.get();
            sources.addAll(LiveSource.connectAll(
                    cluster.controllers(), cluster.id(), cluster.rpc(), output::finding, output::remark));
        }
        return sources;
    }

    LiveSource live(Output output) throws IOException {
        if (running().isEmpty()
                && (main().cluster.isEmpty() || !main().source.directories.isEmpty())) {
            throw usage("this command needs a running cluster");
        }
        ResolvedCluster cluster =
                running.orElseThrow(() -> new IOException("no controller is running: nothing to watch"));
        return LiveSource.connect(
                cluster.controllers(), cluster.id(), cluster.rpc(), main().source.node, output::finding);
    }

    private Optional<ResolvedCluster> running() throws IOException {
        SourceOptions source = main().source;
        try {
            running = running.or(source::named);
            if (running.isEmpty()
                    && source.directories.isEmpty()
                    && main().cluster.isPresent()) {
                running = source.ifRunning(main().cluster.get());
            }
            return running;
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private List<Path> directories(boolean all) throws IOException {
        SourceOptions source = main().source;
        return source.directories.isEmpty()
                ? source.directoriesOf(
                        main().cluster.orElseThrow(() -> usage("name a controller's directory with --dir")),
                        all,
                        main().err()::println)
                : source.directories;
    }

    ParameterException usage(String what) {
        return new ParameterException(command.commandLine(), what);
    }

    Point point(String option, String text, Moments moments) {
        try {
            return text == null ? null : Point.parse(text, moments.zone(), Instant.now());
        } catch (IllegalArgumentException e) {
            throw usage(option + ": " + e.getMessage());
        }
    }

    /** Like {@link #point}, but refuses a time of today that is still to come: yesterday is meant. */
    Point start(String option, String text, Moments moments) {
        Point point = point(option, text, moments);
        if (point != null && point.timeMs() > System.currentTimeMillis() && !text.contains("-")) {
            throw usage(option + ": " + text + " is still to come today; for yesterday, write "
                    + moments.day(point.timeMs() - TimeUnit.DAYS.toMillis(1)) + "T" + text);
        }
        return point;
    }

    /** Prints the error of a failed command in one line; returns the exit status. */
    static int failed(Exception problem, CommandLine command, CommandLine.ParseResult parsed) {
        PrintStream err = ((MetadataTool) command.getCommandSpec().root().userObject()).err();
        err.println(MetadataTool.NAME + ": " + words(problem));
        return 1;
    }

    /** Prints what is wrong with the arguments, and examples of right ones; returns the exit status. */
    static int misused(ParameterException problem, String... arguments) {
        CommandLine command = problem.getCommandLine();
        PrintWriter err = command.getErr();
        String what = problem instanceof UnmatchedArgumentException unmatched
                        && command.getParent() == null
                        && !unmatched.isUnknownOption()
                ? "unknown command " + unmatched.getUnmatched().getFirst()
                : problem.getMessage();
        err.println(MetadataTool.NAME + ": " + what + meant(problem));
        for (String line : command.getCommandSpec().usageMessage().footer()) {
            if (!line.isEmpty()) {
                err.println(String.format(line));
            }
        }
        String called = ((MetadataTool) command.getCommandSpec().root().userObject()).called;
        err.println("All options: " + called + (command.getParent() == null ? "" : " " + command.getCommandName())
                + " --help");
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    private static String meant(ParameterException problem) {
        if (!(problem instanceof UnmatchedArgumentException unmatched)) {
            return "";
        }
        CommandSpec spec = problem.getCommandLine().getCommandSpec();
        return Typos.hint(
                unmatched.getUnmatched().getFirst(),
                Stream.concat(
                                spec.options().stream()
                                        .filter(option -> !option.hidden())
                                        .map(OptionSpec::longestName),
                                spec.subcommands().keySet().stream())
                        .toList());
    }

    /** Completes the messages of file errors, which are often only the name of the file. */
    private static String words(Exception problem) {
        if (problem instanceof NoSuchFileException missing) {
            return missing.getMessage() + ": no such file or folder";
        } else if (problem instanceof AccessDeniedException denied) {
            return denied.getMessage() + ": permission denied";
        } else if (problem instanceof FileSystemException && ((FileSystemException) problem).getReason() == null) {
            return problem.toString();
        }
        return problem instanceof IOException ? problem.getMessage() : problem.toString();
    }
}
