package io.tidemark.node;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.SavedText;
import io.tidemark.config.Variables;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Formats the data directories of a node before its first start: writes the identity of cluster and node into them.
 */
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

    private FormatMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    /**
     * Returns the exit status: 0 for success, 1 if the directory or the configuration is refused, 2 for wrong usage.
     */
    public static int run(List<String> arguments, PrintStream out, PrintStream err) {
        Deque<String> rest = new ArrayDeque<>(arguments);
        String command = rest.isEmpty() ? "" : rest.removeFirst();
        try {
            if (HELP.contains(command)
                    || (command.equals("format") || RANDOM.contains(command))
                            && rest.stream().anyMatch(HELP::contains)) {
                out.println(USAGE);
                return 0;
            }
            if (RANDOM.contains(command) && rest.isEmpty()) {
                out.println(Uuids.random());
                return 0;
            }
            if (command.equals("format")) {
                Options options = Options.parse(rest);
                options.configs.forEach(config -> format(config, options, out, err));
                return 0;
            }
        } catch (ConfigException | DirectoryException e) {
            err.println(e.getMessage());
            return 1;
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            return 2;
        }
        err.println(USAGE);
        return 2;
    }

    private static void format(Path config, Options options, PrintStream out, PrintStream err) {
        NodeConfig node = NodeConfig.load(config);
        ConfigReader.load(config)
                .commentsInPaths()
                .forEach(warning -> err.println("warning: " + Variables.explain(warning)));
        int nodeId = node.nodeId();
        Path log = node.controller().map(ControllerConfig::directory).orElse(null);
        Map<String, String> marks = new HashMap<>();
        if (log != null) {
            marks.putAll(options.beginning.marks(node.controller().orElseThrow()));
        } else if (!options.beginning.fitsBrokers()) {
            throw new IllegalArgumentException(config + " is for a broker, and only controllers have first members");
        }
        if (!options.users.isEmpty()) {
            if (log != null && options.beginning.beginsCluster()) {
                marks.put(FirstUsers.FILE, FirstUsers.text(options.users));
            } else {
                out.println("--add-scram has no effect on node " + nodeId
                        + ": only the first controllers of a new cluster take users");
            }
        }
        for (Path directory : node.directories()) {
            boolean written = NodeDirectory.format(
                    directory,
                    options.clusterId,
                    nodeId,
                    options.ignoreFormatted,
                    directory.equals(log) ? marks : Map.of());
            out.println((written ? "formatted " : "already formatted, unchanged: ") + directory + " for node " + nodeId
                    + " of cluster " + options.clusterId);
        }
    }

    /** The options of {@code format}. Parsing throws IllegalArgumentException with the problem. */
    private record Options(
            List<Path> configs,
            String clusterId,
            boolean ignoreFormatted,
            Beginning beginning,
            List<UserScramCredentialSet> users) {
        static Options parse(Deque<String> rest) {
            List<Path> configs = new ArrayList<>();
            String clusterId = null;
            boolean ignoreFormatted = false;
            Beginning beginning = Beginning.CONFIGURED;
            List<UserScramCredentialSet> users = new ArrayList<>();
            while (!rest.isEmpty()) {
                String option = name(rest);
                switch (option) {
                    case "-c", "--config" -> configs.add(Path.of(value(option, rest)));
                    case "-t", "--cluster-id" -> clusterId = Uuids.requireOfCluster(value(option, rest));
                    case "-g", "--ignore-formatted" -> ignoreFormatted = true;
                    case "-s", "--standalone" -> beginning = beginning.or(Beginning.ALONE);
                    case "-I", "--initial-controllers" -> beginning = beginning.or(Beginning.with(value(option, rest)));
                    case "-N", "--no-initial-controllers", "--joining" -> beginning = beginning.or(Beginning.JOINING);
                    case "--awaiting-image" -> beginning = beginning.or(Beginning.AWAITING_IMAGE);
                    // The level of the metadata is raised with kafka-features, once all nodes can read it.
                    case "-r", "--release-version", "-f", "--feature" -> value(option, rest);
                    case "-S", "--add-scram" -> users.add(ScramArgument.parse(value(option, rest)));
                    case "--add-scram-file" -> users.addAll(usersIn(Path.of(value(option, rest))));
                    default ->
                        throw new IllegalArgumentException(
                                "unknown option " + option + " (format --help explains the options)");
                }
            }
            if (configs.isEmpty() || clusterId == null) {
                throw new IllegalArgumentException("--config and --cluster-id must be given");
            }
            return new Options(List.copyOf(configs), clusterId, ignoreFormatted, beginning, List.copyOf(users));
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

        /** Takes the next option; its value may be behind an equals sign, as in Kafka. */
        private static String name(Deque<String> rest) {
            String word = rest.removeFirst();
            int equals = word.indexOf('=');
            if (equals < 0) {
                return word;
            }
            rest.addFirst(word.substring(equals + 1));
            return word.substring(0, equals);
        }

        private static String value(String option, Deque<String> rest) {
            if (rest.isEmpty()) {
                throw new IllegalArgumentException(option + " needs a value");
            }
            return rest.removeFirst();
        }
    }
}
