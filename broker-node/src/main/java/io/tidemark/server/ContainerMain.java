package io.tidemark.server;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.SavedText;
import io.tidemark.config.Variables;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.node.AnyDirectory;
import io.tidemark.node.Beginning;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.Formatting;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.ScramSecrets;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.ratis.BlankStart;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Prepares and runs the node of {@code tidemark start --from-env}: {@code ContainerMain STANDALONE.properties FILE}. It
 * writes FILE from the environment, and formats the directories that are blank; a node with several disks only if all
 * are.
 */
public final class ContainerMain {
    /** The id of a cluster with {@code quorum.rpc=netty} whose variables name none. */
    private static final String FORMER_DEFAULT = "tidemark";

    /** With this variable, the chart gives each such cluster an id of its own. */
    private static final String FORMER_ID = "TIDEMARK_FORMER_CLUSTER_ID";

    private static final String ADMIN_PASSWORD = "TIDEMARK_ADMIN_PASSWORD_FILE";

    private static final long RESOLVE_AGAIN_MS = 500;

    private ContainerMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        ProcessStart.begin();
        // Containers get their names late, and return at other addresses.
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        Security.setProperty("networkaddress.cache.ttl", "5");
        Path file = Path.of(arguments[1]);
        try {
            Path root = Path.of("/");
            ContainerSettings settings = ContainerSettings.read(System.getenv(), root, Path.of(arguments[0]));
            Variables.use(settings.variables());
            SecretFile.write(file, settings.values());
            settings.warnings().forEach(warning -> System.err.println("warning: " + warning));
            LogVariables.apply(System.getenv());
            StartCheck.before(file, StraySecurity.ofProcess(Optional.of(root)), settings.problems());
            NodeConfig node = NodeConfig.load(file);
            Runtime runtime = Runtime.getRuntime();
            System.out.println("usable heap: " + (runtime.maxMemory() >> 20) + " MiB, processors: "
                    + runtime.availableProcessors());
            awaitOwnNames(node);
            format(file, node, System.getenv());
        } catch (ConfigException | DirectoryException | IOException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
        // This returns when a broker is ready. Testcontainers waits for the line that Kafka logs then.
        NodeMain.run(file);
        System.out.println("Transitioning from RECOVERY to RUNNING");
    }

    private static void awaitOwnNames(NodeConfig node) throws InterruptedException {
        Map<String, String> keysByHost = new TreeMap<>();
        node.controller().ifPresent(controller -> keysByHost.put(controller.bindHost(), "controller.quorum.voters"));
        node.broker()
                .ifPresent(broker ->
                        broker.listeners().bound().forEach(listener -> keysByHost.put(listener.host(), "listeners")));
        for (Map.Entry<String, String> own : keysByHost.entrySet()) {
            for (int attempt = 0; new InetSocketAddress(own.getKey(), 0).isUnresolved(); attempt++) {
                if (attempt == 0) {
                    System.out.println(Variables.explain(
                            "waiting until this node's name " + own.getKey() + " in " + own.getValue() + " resolves"));
                }
                TimeUnit.MILLISECONDS.sleep(RESOLVE_AGAIN_MS);
            }
        }
    }

    static void format(Path file, NodeConfig node, Map<String, String> environment)
            throws IOException, InterruptedException {
        Optional<String> stored = AnyDirectory.identity(node).map(DirectoryIdentity::clusterId);
        Optional<String> known = clusterId(environment, stored);
        if (stored.isPresent()
                && node.broker().filter(broker -> broker.disks().several()).isPresent()) {
            if (!stored.equals(known)) {
                throw new IOException(node.directories() + " belong to cluster " + stored.get()
                        + ", but this is cluster " + known.orElseThrow() + "; check CLUSTER_ID and KAFKA_LOG_DIRS");
            }
            // A blank directory may be the mount point of a missing disk (D6).
            return;
        }
        ControllerConfig controller = node.controller().orElse(null);
        boolean formatted = controller != null
                && DirectoryIdentity.read(controller.directory()).isPresent();
        BlankStart.Plan plan = formatted
                ? new BlankStart.Plan(known.orElseThrow(), false)
                : BlankStart.plan(
                        node, known, environment.getOrDefault(FORMER_ID, FORMER_DEFAULT), System.out::println);
        Beginning beginning = Beginning.CONFIGURED;
        if (plan.founds() && !node.controller().orElseThrow().quorumNamed()) {
            beginning = Beginning.ALONE;
        } else if (!plan.founds() && controller != null) {
            // This has no effect on a directory that is formatted.
            beginning = Beginning.JOINING;
        }
        List<UserScramCredentialSet> users = plan.founds() ? firstUser(environment) : List.of();
        try {
            new Formatting(Uuids.requireOfCluster(plan.clusterId()), true, beginning, users)
                    .apply(file, System.out, System.err);
        } catch (ConfigException | DirectoryException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
            throw new IOException(
                    "check CLUSTER_ID, KAFKA_NODE_ID and KAFKA_LOG_DIRS, and that the container's user can write to the volume",
                    e);
        }
    }

    /** Returns the user "admin" for a new cluster, if a variable asks for it. */
    private static List<UserScramCredentialSet> firstUser(Map<String, String> environment) throws IOException {
        String name = environment.getOrDefault(ADMIN_PASSWORD, "");
        if (name.isEmpty()) {
            return List.of();
        }
        Path file = Path.of(name);
        String password = Files.isReadable(file)
                ? SavedText.read(file).lines().findFirst().orElse("")
                : "";
        if (password.isEmpty()) {
            throw new IOException(ADMIN_PASSWORD + " must name a readable file with the password in its first line");
        }
        return List.of(ScramSecrets.credential("admin", password));
    }

    /**
     * Returns the id that the variables or the directories have, if any. As in Bitnami's image, its variable names the
     * cluster only for a blank node.
     */
    private static Optional<String> clusterId(Map<String, String> environment, Optional<String> stored) {
        Map<String, String> given = new TreeMap<>();
        environment.forEach((variable, value) -> given.put(ContainerVariables.clean(variable), value));
        // The chart of the previous release repeats that id in Bitnami's variable, also for a cluster that has drawn
        // its own.
        given.remove("KAFKA_KRAFT_CLUSTER_ID", environment.get(FORMER_ID));
        return Stream.of(
                        given.get("CLUSTER_ID"),
                        given.get("KAFKA_CLUSTER_ID"),
                        stored.orElse(null),
                        given.get("KAFKA_KRAFT_CLUSTER_ID"))
                .filter(id -> id != null && !id.isBlank())
                .findFirst()
                .map(String::strip);
    }
}
