package io.tidemark.node;

import io.tidemark.config.ConfigException;
import io.tidemark.config.SavedText;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The commands {@code tidemark format} and {@code random-uuid}, with the options of Kafka's {@code kafka-storage.sh}. */
public final class FormatMain {
    private static final String USAGE = String.join(
            System.lineSeparator(),
            "usage: tidemark format -c FILE [-c FILE ...] -t CLUSTER_ID [-g] [FIRST MEMBERS] [FIRST USERS]",
            "         writes meta.properties into the data directories that each FILE names; takes the options of Kafka's",
            "         kafka-storage.sh, in their long forms too (--config, --cluster-id, --ignore-formatted)",
            "       FIRST MEMBERS, for controllers whose FILE has no controller.quorum.voters (-N also with it):",
            "         -s, --standalone                    this controller alone",
            "         -I, --initial-controllers LIST      several, as id@host:port,id@host:port; the same list on each",
            "         -N, --no-initial-controllers        none: this controller joins a running quorum when it starts",
            "       FIRST USERS, who can log in with SCRAM as soon as a new cluster runs; the same on each controller:",
            "         -S, --add-scram 'SCRAM-SHA-512=[name=NAME,password=PASSWORD]'",
            "                                             also SCRAM-SHA-256, iterations=N, and salt=BASE64 with",
            "                                             saltedpassword=BASE64 in place of the password",
            "         --add-scram-file FILE               such values, one a line; keeps them out of the process list",
            "       random-uuid",
            "         prints a new id for a new cluster");

    private static final List<String> HELP = List.of("-h", "--help");
    private static final Set<String> RANDOM = Set.of("random-uuid", "random-cluster-id");

    @Option(names = {"-c", "--config"})
    private List<Path> configs;

    @Option(names = {"-t", "--cluster-id"})
    private String clusterId;

    @Option(names = {"-g", "--ignore-formatted"})
    private boolean ignoreFormatted;

    @Option(names = {"-s", "--standalone"})
    private boolean alone;

    @Option(names = {"-I", "--initial-controllers"})
    private String founders;

    @Option(names = {"-N", "--no-initial-controllers", "--joining"})
    private boolean joining;

    @Option(names = "--awaiting-image")
    private boolean awaitingImage;

    /** Has no effect: kafka-features raises the level of the metadata, once all nodes can read it. */
    @Option(names = {"-r", "--release-version", "-f", "--feature"})
    private List<String> levels;

    @Option(names = {"-S", "--add-scram"})
    private List<String> users = new ArrayList<>();

    @Option(names = "--add-scram-file")
    private List<Path> userFiles = new ArrayList<>();

    private FormatMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    /** Returns the exit status: 0 for success, 1 if the directory or the configuration is refused, 2 for wrong usage. */
    public static int run(List<String> arguments, PrintStream out, PrintStream err) {
        String command = arguments.isEmpty() ? "" : arguments.getFirst();
        try {
            if (arguments.stream().anyMatch(HELP::contains)) {
                out.println(USAGE);
            } else if (RANDOM.contains(command) && arguments.size() == 1) {
                out.println(Uuids.random());
            } else if (command.equals("format")) {
                FormatMain options = new FormatMain();
                new CommandLine(options)
                        .setExpandAtFiles(false)
                        // A cluster's id may begin like an option.
                        .setAllowOptionsAsOptionParameters(true)
                        .setOverwrittenOptionsAllowed(true)
                        .setPosixClusteredShortOptionsAllowed(false)
                        .parseArgs(arguments.subList(1, arguments.size()).toArray(String[]::new));
                Formatting formatting = options.formatting();
                options.configs.forEach(config -> formatting.apply(config, out, err));
            } else {
                err.println(USAGE);
                return 2;
            }
            return 0;
        } catch (ConfigException | DirectoryException e) {
            err.println(e.getMessage());
            return 1;
        } catch (UnmatchedArgumentException e) {
            // A stray word may be a part of a password.
            String word = e.getUnmatched().getFirst().replaceFirst("=.*", "");
            err.println((word.startsWith("-")
                            ? "unknown option " + word
                            : "an argument belongs to no option; quote values with spaces")
                    + " (format --help explains the options)");
            return 2;
        } catch (IllegalArgumentException | ParameterException e) {
            err.println(e.getMessage());
            return 2;
        }
    }

    private Formatting formatting() {
        if (configs == null || clusterId == null) {
            throw new IllegalArgumentException("--config and --cluster-id must be given");
        }
        Beginning beginning = Beginning.CONFIGURED;
        beginning = alone ? beginning.or(Beginning.ALONE) : beginning;
        beginning = founders != null ? beginning.or(Beginning.with(founders)) : beginning;
        beginning = joining ? beginning.or(Beginning.JOINING) : beginning;
        beginning = awaitingImage ? beginning.or(Beginning.AWAITING_IMAGE) : beginning;
        List<UserScramCredentialSet> first = new ArrayList<>();
        users.forEach(user -> first.add(ScramArgument.parse(user)));
        userFiles.forEach(file -> first.addAll(usersIn(file)));
        return new Formatting(Uuids.requireOfCluster(clusterId), ignoreFormatted, beginning, first);
    }

    /** Skips empty lines and those that begin with "#". */
    private static List<UserScramCredentialSet> usersIn(Path file) {
        try {
            List<UserScramCredentialSet> users = SavedText.read(file)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                    .map(ScramArgument::parse)
                    .toList();
            if (users.isEmpty()) {
                throw new IllegalArgumentException("--add-scram-file: " + file + " names no user");
            }
            return users;
        } catch (IOException e) {
            throw new IllegalArgumentException("--add-scram-file: cannot read the file: " + e, e);
        }
    }
}
