package io.tidemark.quorum.inspect;

import io.tidemark.config.KnownKeys;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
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
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The options that all commands of the tool share: the source of the log and the output format. */
final class LogOptions {
    @Option(names = "--dir", hidden = true)
    private List<Path> directories = new ArrayList<>();

    @Option(names = "--bundle", hidden = true)
    private Path bundle;

    // The script passes these; its own options --inventory and --node stand for them.
    @Option(names = "--controllers", hidden = true)
    private String controllers;

    @Option(names = "--cluster-id", hidden = true)
    private String clusterId;

    @Option(names = "--controller", hidden = true)
    private Integer controller;

    @Option(names = "--rpc", defaultValue = "grpc", hidden = true)
    private String rpc;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    @Option(names = "--json", description = "print JSON (docs/reference/metadata-log-json.md has the schema)")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    Output output() {
        MetadataTool main = (MetadataTool) command.root().userObject();
        return new Output(main.out(), main.err(), json, main.outTerminal(), main.errTerminal());
    }

    /** Opens the selected source. */
    MetadataSource open(Output output) throws IOException {
        if (directories.size() > 1) {
            throw usage("this command takes one --dir");
        }
        if (bundle != null) {
            if (!directories.isEmpty()) {
                throw usage("--bundle excludes --dir");
            }
            return new BundleSource(bundle);
        }
        return directories.isEmpty() ? live(output) : new DirectorySource(directories.get(0), output::finding);
    }

    /** Opens all selected sources. For a running cluster these are all controllers that answer, or the selected one. */
    List<MetadataSource> openAll(Output output) throws IOException {
        if (bundle != null) {
            throw usage("this command needs the controllers themselves, or their directories; a bundle has one copy");
        }
        List<MetadataSource> sources = new ArrayList<>();
        for (Path directory : directories) {
            sources.add(new DirectorySource(directory, output::finding));
        }
        if (controllers != null && controller != null) {
            sources.add(live(output));
        } else if (controllers != null) {
            sources.addAll(
                    LiveSource.connectAll(voters(), requiredClusterId(), transport(), output::finding, output::remark));
        }
        if (sources.isEmpty()) {
            throw usage("name a controller's directory with --dir");
        }
        return sources;
    }

    LiveSource live(Output output) throws IOException {
        if (controllers == null) {
            throw usage("name a controller's directory with --dir");
        }
        return LiveSource.connect(voters(), requiredClusterId(), transport(), controller, output::finding);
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

    private String requiredClusterId() {
        if (clusterId == null) {
            throw usage("--controllers needs --cluster-id");
        }
        return clusterId;
    }

    private List<QuorumVoter> voters() {
        try {
            return QuorumVoter.parseList(controllers);
        } catch (IllegalArgumentException e) {
            throw usage("--controllers: " + e.getMessage());
        }
    }

    private QuorumRpc transport() {
        try {
            return QuorumRpc.valueOf(rpc.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw usage("--rpc: expected grpc or netty");
        }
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
        err.println(MetadataTool.NAME + ": " + problem.getMessage() + meant(problem));
        for (String line : command.getCommandSpec().usageMessage().footer()) {
            if (!line.isEmpty()) {
                err.println(String.format(line));
            }
        }
        err.println("All options: " + MetadataTool.called() + " " + command.getCommandName() + " --help");
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    private static String meant(ParameterException problem) {
        if (!(problem instanceof UnmatchedArgumentException unmatched)) {
            return "";
        }
        String wrong = unmatched.getUnmatched().get(0);
        return problem.getCommandLine().getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .map(OptionSpec::longestName)
                .filter(name -> KnownKeys.distance(wrong, name) <= Math.max(1, wrong.length() / 3))
                .min(Comparator.comparingInt(name -> KnownKeys.distance(wrong, name)))
                .map(name -> "; did you mean " + name + "?")
                .orElse("");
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
