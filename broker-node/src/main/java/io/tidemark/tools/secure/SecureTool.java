package io.tidemark.tools.secure;

import io.tidemark.config.HostPort;
import io.tidemark.json.Mappers;
import io.tidemark.node.ClientSettings;
import io.tidemark.node.Durations;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

    @Option(names = "--directory", required = true, description = "the folder of the cluster's secrets")
    private Path directory;

    @Option(names = "--node", required = true, paramLabel = "NAME@HOST,LISTENER://HOST:PORT,...")
    private List<ClusterNode> nodes;

    private final PrintStream out;

    private SecureTool(PrintStream out) {
        this.out = out;
    }

    /** Returns the exit status. */
    public static int run(PrintStream out, PrintStream err, String... arguments) {
        return new CommandLine(new SecureTool(out))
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

    @Command(name = "keys", description = "Creates the issuers and certificates that are missing.")
    void keys() throws IOException {
        folder().complete();
    }

    @Command(name = "set-up", description = "Creates the user admin, and tries an allowed and a refused message.")
    void setUp() throws IOException {
        try (Admin admin = folder().operator()) {
            new SetUp(folder(), admin, out).run();
        }
    }

    @Command(name = "rotate", description = "Runs one step of a rotation.")
    void rotate(
            @Parameters(index = "0", paramLabel = "STEP") Rotation.Step step,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "ID") List<Integer> ids,
            @Option(names = "--valid", defaultValue = "365d") Duration life,
            @Option(names = "--reload-ms", required = true) long reloadMs)
            throws IOException {
        new Rotation(folder(), Duration.ofMillis(reloadMs), out)
                .run(
                        step,
                        nodes.stream()
                                .filter(node ->
                                        ids == null || ids.contains(node.name().id()))
                                .toList(),
                        life);
    }

    @Command(name = "status", description = "Shows certificates, ports, users and problems.")
    int status(@Option(names = "--json") boolean json) throws IOException {
        SecurityStatus status = SecurityStatus.of(folder());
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
        try (Admin admin = folder().operator()) {
            out.println(new Users(folder(), admin).add(name, rights, certificate, renew));
        }
    }

    @Command(name = "user-remove", description = "Removes a user.")
    void removeUser(@Parameters(paramLabel = "NAME") String name) throws IOException {
        try (Admin admin = folder().operator()) {
            out.println(new Users(folder(), admin).remove(name));
        }
    }

    @Command(name = "user-list", description = "Shows all users.")
    void listUsers(@Option(names = "--json") boolean json) throws IOException {
        try (Admin admin = folder().operator()) {
            List<Users.User> users = new Users(folder(), admin).list();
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
