package io.tidemark.tool.secure;

import io.tidemark.common.json.Mappers;
import io.tidemark.config.HostPort;
import io.tidemark.node.ClientSettings;
import io.tidemark.node.Durations;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command line that {@code scripts/secure.sh} runs to manage a cluster's security: it creates and rotates
 * certificates, adds and removes users, and checks ports. The help of {@code cluster.sh} explains it to the operator.
 */
@Command(name = "secure", mixinStandardHelpOptions = true, description = "Keeps a cluster's certificates and users.")
public final class SecureTool {
    private static final Duration LONGEST_LIFE = Duration.ofDays(9_999);
    private static final int FAILED = 1;

    @Option(names = "--directory", required = true, description = "the operator's folder")
    private Path directory;

    @Option(names = "--node", required = true, paramLabel = "NAME@HOST,LISTENER://HOST:PORT,...")
    private List<ClusterNode> nodes;

    @Option(names = "--far", paramLabel = "ID", description = "a node whose folder is on another machine")
    private List<Integer> far = new ArrayList<>();

    @Option(names = "--exchange", description = "has the answers of those machines, and takes the files for them")
    private Path exchange;

    @Option(
            names = "--reload-ms",
            required = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "the nodes' ssl.reload.interval.ms")
    private long reloadMs;

    @Option(names = "--adopt", description = "writes the secret's file if only the operator's folder has the issuers")
    private boolean adopt;

    @CommandLine.Mixin
    private final SecretPlace place = new SecretPlace();

    private final PrintStream out;
    private final PrintStream err;

    private SecureTool(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** Returns the exit status. */
    public static int run(PrintStream out, PrintStream err, String... arguments) {
        return new CommandLine(new SecureTool(out, err))
                .setExpandAtFiles(false)
                .registerConverter(ClusterNode.class, ClusterNode::parse)
                .registerConverter(HostPort.class, HostPort::parse)
                .registerConverter(Duration.class, SecureTool::life)
                .setParameterExceptionHandler((failure, given) -> fail(err, failure.getMessage()))
                .setExecutionExceptionHandler((failure, line, given) -> fail(
                        err, failure instanceof SecureException ? failure.getMessage() : ProcessStart.reason(failure)))
                .execute(arguments);
    }

    private static int fail(PrintStream err, String reason) {
        err.println("tidemark cluster: " + reason);
        return FAILED;
    }

    /** Reads the time for which a certificate is valid. */
    private static Duration life(String text) {
        Duration life;
        try {
            life = Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
        if (life.toSeconds() < 1 || life.compareTo(LONGEST_LIFE) > 0) {
            throw new CommandLine.TypeConversionException(
                    "expected a time from 1s to " + LONGEST_LIFE.toDays() + "d, not " + text);
        }
        return life;
    }

    private KeyFolder folder() {
        return new KeyFolder(directory, nodes);
    }

    private NodeKeys nodeKeys() throws IOException {
        List<NodeFolder> folders = new ArrayList<>();
        for (ClusterNode node : nodes) {
            if (far.contains(node.name().id())) {
                NodeFolder.answered(node, exchange).ifPresent(folders::add);
            } else {
                folders.add(NodeFolder.read(
                        node, folder().file("nodes/" + node.name().name())));
            }
        }
        return new NodeKeys(nodes, folders);
    }

    private Keyring keyring() throws IOException {
        Keyring keyring = Keyring.open(place, folder(), nodeKeys());
        if (adopt) {
            keyring.adopt(err);
        }
        return keyring;
    }

    /** Like {@link #keyring}, and fails unless the operator has an identity. */
    private Keyring identified() throws IOException {
        Keyring keyring = keyring();
        keyring.secret();
        return keyring;
    }

    private List<ClusterNode> chosen(List<Integer> ids) {
        return nodes.stream()
                .filter(node -> ids == null || ids.contains(node.name().id()))
                .toList();
    }

    @Command(name = "open", description = "Makes the operator's folder from the secret.")
    void open() throws IOException {
        identified();
    }

    @Command(name = "create", description = "Creates the secret if the cluster has none, and the nodes' files.")
    void create(@Option(names = "--used") boolean used) throws IOException {
        Keyring keyring = Keyring.create(place, folder(), nodeKeys(), used, out);
        keyring.adopt(err);
        keyring.provide(nodes);
    }

    @Command(name = "keys", description = "Brings the files of nodes up to date before they start.")
    void keys(@Parameters(arity = "0..*", paramLabel = "ID") List<Integer> ids) throws IOException {
        Keyring keyring = keyring();
        // A machine that is away keeps no other from starting its nodes.
        if (keyring.nodes().foldersOf(chosen(ids)).isEmpty()) {
            keyring.nodes().requireAnswers(chosen(ids));
        }
        keyring.provide(chosen(ids));
        keyring.requireComplete(chosen(ids));
    }

    @Command(name = "set-up", description = "Creates the user admin, and tries an allowed and a refused message.")
    void setUp() throws IOException {
        Keyring keyring = identified();
        try (Admin admin = folder().operator()) {
            new SetUp(keyring, admin, out).run();
        }
    }

    @Command(name = "rotate", description = "Runs one step of a rotation.")
    void rotate(
            @Parameters(index = "0", paramLabel = "STEP") Rotation.Step step,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "ID") List<Integer> ids,
            @Option(names = "--valid") Duration life)
            throws IOException {
        new Rotation(keyring(), Duration.ofMillis(reloadMs), out).run(step, chosen(ids), life);
    }

    @Command(name = "timer", description = "Prints a systemd service and timer that renew the certificates.")
    void timer(
            @Parameters(index = "0", paramLabel = "CLUSTER") String cluster,
            @Parameters(index = "1..*", paramLabel = "WORD") List<String> command)
            throws IOException {
        keyring().issuers();
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.keySet().removeIf(name -> !name.equals("TIDEMARK_SSH_OPTS"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("TIDEMARK_SECRET", place.file().toAbsolutePath().toString());
        out.print(RenewalTimer.text(cluster, System.getProperty("user.name"), command, environment));
    }

    @Command(name = "operator-add", description = "Writes an identity; with --sent, waits until the nodes accept it.")
    void addOperator(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1", paramLabel = "FILE") Path file,
            @Option(names = "--valid", defaultValue = "365d") Duration life,
            @Option(names = "--sent") boolean sent)
            throws IOException {
        Operators operators = new Operators(identified(), out);
        if (sent) {
            operators.added(name, file, Duration.ofMillis(reloadMs));
        } else {
            operators.add(name, file, life);
        }
    }

    @Command(name = "operator-remove", description = "Withdraws an identity; with --sent, waits until that holds.")
    void removeOperator(@Parameters(paramLabel = "NAME") String name, @Option(names = "--sent") boolean sent)
            throws IOException {
        Operators operators = new Operators(identified(), out);
        if (sent) {
            operators.removed(name, Duration.ofMillis(reloadMs));
        } else {
            operators.remove(name);
        }
    }

    @Command(name = "operator-list", description = "Shows the operators.")
    void listOperators(@Option(names = "--json") boolean json) throws IOException {
        List<Operators.Listed> all = new Operators(identified(), out).list();
        print(json, all, text -> {
            text.printf("%-32s %s%n", Secret.OWNER, "whoever has the cluster's secret");
            all.forEach(one -> text.printf("%-32s valid until %s%n", one.name(), one.expires()));
        });
    }

    @Command(name = "status", description = "Shows certificates, ports, users and problems.")
    int status(@Option(names = "--json") boolean json, @Option(names = "--secured") boolean secured)
            throws IOException {
        SecurityStatus status = SecurityStatus.of(keyring(), secured);
        print(json, status, status::print);
        return status.problems().isEmpty() ? 0 : FAILED;
    }

    @Command(name = "check", description = "Shows what a port speaks, and tries a login.")
    int check(
            @Parameters(index = "0", paramLabel = "HOST:PORT") HostPort address,
            @Parameters(index = "1", arity = "0..1", paramLabel = "FILE") Path file,
            @Option(names = "--json") boolean json)
            throws IOException {
        PortCheck check = PortCheck.of(address, file == null ? null : ClientSettings.read(file));
        print(json, check, check::print);
        return check.problem() == null ? 0 : FAILED;
    }

    @Command(name = "user-add", description = "Creates a user, or adds to its rights.")
    void addUser(
            @Parameters(paramLabel = "NAME") String name,
            @CommandLine.Mixin Rights rights,
            @Option(names = "--cert") boolean certificate,
            @Option(names = "--renew") boolean renew)
            throws IOException {
        Keyring keyring = identified();
        try (Admin admin = folder().operator()) {
            out.println(new Users(keyring, admin).add(name, rights, certificate, renew));
        }
    }

    @Command(name = "user-files", description = "Writes the files for the clients of users.")
    void writeFiles(
            @Parameters(arity = "1..*", paramLabel = "NAME") List<String> names,
            @Option(names = "--cert") boolean certificate)
            throws IOException {
        Keyring keyring = identified();
        for (String name : names) {
            out.println(Users.writeFiles(keyring, name, certificate));
        }
    }

    @Command(name = "user-remove", description = "Removes a user.")
    void removeUser(@Parameters(paramLabel = "NAME") String name) throws IOException {
        Keyring keyring = identified();
        try (Admin admin = folder().operator()) {
            out.println(new Users(keyring, admin).remove(name));
        }
    }

    @Command(name = "user-list", description = "Shows all users.")
    void listUsers(@Option(names = "--json") boolean json) throws IOException {
        Keyring keyring = identified();
        try (Admin admin = folder().operator()) {
            List<Users.User> users = new Users(keyring, admin).list();
            print(json, users, text -> users.forEach(user -> text.println(user.text())));
        }
    }

    private void print(boolean json, Object result, Consumer<PrintStream> text) throws IOException {
        if (json) {
            out.println(Mappers.strict().writeValueAsString(result));
        } else {
            text.accept(out);
        }
    }
}
