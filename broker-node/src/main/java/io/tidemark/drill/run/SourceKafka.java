package io.tidemark.drill.run;

import com.google.common.io.Resources;
import io.tidemark.drill.Answers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.SourcePlan;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A real Kafka on loopback, as the source of a mirror in drills and tests. Maven fetches a release at its first use.
 * Before 3.0 the cluster has a ZooKeeper; later, broker 1 is also the controller.
 *
 * <p>A secured cluster has TLS, SCRAM and ACLs. Its users are {@code admin}, a super user; {@code reader}, with the
 * rights of a mirror; and {@code app}, who may use all topics, groups and transactional ids. The password of NAME is
 * {@code NAME-secret}.
 */
public final class SourceKafka implements AutoCloseable {
    private static final int LIMIT_S = 120;
    private static final int ZOOKEEPER = 0;
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";

    private final Path directory;
    private final Path jars;
    private final boolean hasZooKeeper;
    private final boolean secure;
    private final int brokers;

    /** The port of the controller or of ZooKeeper. Broker N listens N above it, and for other brokers 1000 + N. */
    private final int port = FreePorts.block();

    private final Map<Integer, Process> processes = new HashMap<>();

    /** @param release a key of {@link SourcePlan#RELEASES} */
    public SourceKafka(String release, int brokers, boolean secure, Path directory) throws IOException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        this.jars = fetch(SourcePlan.RELEASES.get(release));
        this.hasZooKeeper = release.startsWith("2.");
        this.secure = secure;
        this.brokers = brokers;
    }

    private Path fetch(String version) throws IOException {
        Path cache = Files.createDirectories(Path.of(System.getProperty("user.home"), ".cache", "tidemark"));
        Path folder = cache.resolve("kafka-" + version);
        if (!Files.exists(folder)) {
            Path pom = Files.write(
                    directory.resolve("pom.xml"),
                    Resources.toByteArray(Resources.getResource("io/tidemark/drill/kafka-server.xml")));
            Path unfinished = Files.createTempDirectory(cache, "fetching");
            Tool.output(List.of(
                    "mvn",
                    "-B",
                    "-q",
                    "-f",
                    pom.toString(),
                    "-Dkafka.version=" + version,
                    "-DoutputDirectory=" + unfinished,
                    "dependency:copy-dependencies"));
            Files.move(unfinished, folder);
        }
        return folder;
    }

    /**
     * Starts the cluster, and returns when clients can use it.
     *
     * @param adjust may change the settings of each broker
     */
    public void up(Consumer<Map<String, String>> adjust) throws IOException {
        if (secure) {
            writeCertificates();
        }
        if (hasZooKeeper) {
            Path file = directory.resolve("zookeeper.properties");
            SecretFile.write(
                    file,
                    Map.of(
                            "clientPortAddress",
                            "127.0.0.1",
                            "clientPort",
                            Integer.toString(port),
                            "dataDir",
                            directory + "/zookeeper"));
            launch(ZOOKEEPER, java("org.apache.zookeeper.server.ZooKeeperServerMain", file.toString()));
        }
        String clusterId = Uuid.randomUuid().toString();
        for (int id = 1; id <= brokers; id++) {
            Map<String, String> settings = settings(id);
            adjust.accept(settings);
            SecretFile.write(fileOf(id), settings);
            if (!hasZooKeeper) {
                Tool.output(java(
                        "kafka.tools.StorageTool",
                        "format",
                        "--cluster-id=" + clusterId,
                        "-c",
                        fileOf(id).toString()));
            }
            start(id);
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address(1_001)))) {
            await(() -> Answers.within(2, admin.describeCluster().nodes()).size() == brokers);
            if (secure) {
                addUsers(admin);
            }
        }
        for (String user : List.of("admin", "reader", "app")) {
            SecretFile.write(clientFile(user), client(user));
        }
        await(() -> {
            try (Admin admin = Admin.create(new HashMap<>(client("reader")))) {
                return Answers.within(LIMIT_S, admin.describeCluster().clusterId()) != null;
            }
        });
    }

    private void await(BooleanSupplier ready) {
        Waiting.until("the Kafka in " + directory, LIMIT_S, () -> {
            if (!processes.values().stream().allMatch(Process::isAlive)) {
                throw new DrillException("a server of Kafka has ended: see the logs in " + directory);
            }
            try {
                return ready.getAsBoolean();
            } catch (DrillException e) {
                return false;
            }
        });
    }

    private Map<String, String> settings(int id) throws IOException {
        Map<String, String> settings = new TreeMap<>();
        String listeners = "CLIENTS://" + address(id) + ",BROKERS://" + address(1_000 + id);
        settings.put("listeners", listeners + (hasZooKeeper || id > 1 ? "" : ",CONTROLLER://" + address(0)));
        settings.put("advertised.listeners", listeners);
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,BROKERS:PLAINTEXT,CLIENTS:" + (secure ? "SASL_SSL" : "PLAINTEXT"));
        settings.put("inter.broker.listener.name", "BROKERS");
        settings.put("log.dirs", directory + "/broker-" + id);
        settings.put(hasZooKeeper ? "broker.id" : "node.id", Integer.toString(id));
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("log.cleaner.dedupe.buffer.size", "8000000");
        for (String topic : List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
            settings.put(topic + ".replication.factor", Integer.toString(brokers));
            settings.put(topic + ".num.partitions", "3");
            settings.put(topic + ".min.isr", "1");
        }
        if (hasZooKeeper) {
            settings.put("zookeeper.connect", address(0));
        } else {
            settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
            settings.put("controller.listener.names", "CONTROLLER");
            settings.put("controller.quorum.voters", "1@" + address(0));
        }
        if (secure) {
            settings.put(
                    "authorizer.class.name",
                    hasZooKeeper
                            ? "kafka.security.authorizer.AclAuthorizer"
                            : "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            settings.put("super.users", "User:admin;User:ANONYMOUS");
            settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
            settings.put("listener.name.clients.scram-sha-512.sasl.jaas.config", SCRAM + ";");
            // Kafka 2.8 reads a key from a PEM file only if it has a password.
            Issued key = Issued.read(directory.resolve("broker.pem"));
            settings.put("ssl.keystore.type", "PEM");
            settings.put("ssl.keystore.key", key.keyPem());
            settings.put("ssl.keystore.certificate.chain", Issued.pem(key.certificate()));
        }
        return settings;
    }

    private void writeCertificates() throws IOException {
        Instant end = Instant.now().plus(Duration.ofDays(90));
        Issuer issuer = Issuer.create("kafka", end);
        issuer.issue("broker", end, List.of("127.0.0.1")).writePem(directory.resolve("broker.pem"));
        Files.writeString(directory.resolve("ca.pem"), Issued.pem(issuer.own().certificate()));
    }

    private static void addUsers(Admin admin) {
        List<AclBinding> acls = new ArrayList<>();
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
            acls.add(allow("app", type, AclOperation.ALL));
        }
        acls.add(allow("reader", ResourceType.TOPIC, AclOperation.READ));
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)) {
            acls.add(allow("reader", type, AclOperation.DESCRIBE));
            acls.add(allow("reader", type, AclOperation.DESCRIBE_CONFIGS));
        }
        Answers.within(LIMIT_S, admin.createAcls(acls).all());
        // The reader comes last, so its login shows that the broker knows all of this.
        for (String user : List.of("admin", "app", "reader")) {
            ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            Answers.within(
                    LIMIT_S,
                    admin.alterUserScramCredentials(
                                    List.of(new UserScramCredentialUpsertion(user, scram, user + "-secret")))
                            .all());
        }
    }

    private static AclBinding allow(String user, ResourceType type, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, type == ResourceType.CLUSTER ? "kafka-cluster" : "*", PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    /** Returns the properties of a Java client. All users have the same unless the cluster is secured. */
    public Map<String, String> client(String user) {
        Map<String, String> settings = new TreeMap<>();
        settings.put(
                "bootstrap.servers",
                IntStream.rangeClosed(1, brokers).mapToObj(this::address).collect(Collectors.joining(",")));
        if (secure) {
            settings.put("security.protocol", "SASL_SSL");
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", directory + "/ca.pem");
            settings.put("sasl.mechanism", "SCRAM-SHA-512");
            settings.put("sasl.jaas.config", SCRAM + " username=\"" + user + "\" password=\"" + user + "-secret\";");
        }
        return settings;
    }

    /** Returns a file with the properties of {@link #client}. */
    public Path clientFile(String user) {
        return directory.resolve(user + ".properties");
    }

    /** Starts a broker without waiting for it. */
    public void start(int broker) throws IOException {
        launch(broker, java("kafka.Kafka", fileOf(broker).toString()));
    }

    public void kill(int node) {
        processes.remove(node).destroyForcibly().onExit().join();
    }

    private void launch(int node, List<String> command) throws IOException {
        processes.put(
                node,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                directory.resolve("node-" + node + ".log").toFile()))
                        .start());
    }

    private List<String> java(String... main) {
        return DrillCluster.with(
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx768m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-Dzookeeper.admin.enableServer=false",
                        "-Dzookeeper.jmx.log4j.disable=true",
                        "-cp",
                        jars + "/*"),
                main);
    }

    private Path fileOf(int broker) {
        return directory.resolve("broker-" + broker + ".properties");
    }

    private String address(int distance) {
        return "127.0.0.1:" + (port + distance);
    }

    @Override
    public void close() {
        List.copyOf(processes.keySet()).forEach(this::kill);
    }
}
