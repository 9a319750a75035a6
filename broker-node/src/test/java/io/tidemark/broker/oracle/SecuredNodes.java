package io.tidemark.broker.oracle;

import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.TestLoops;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.awaitility.Awaitility;

/**
 * A controller and a broker with an authorizer, each a process that {@code scripts/tidemark.sh} starts. They are
 * processes because the JDK reads some settings of TLS only once in a process.
 *
 * <p>The broker has the listeners CLIENTS (SASL), CERTIFICATES (mutual TLS for clients) and NODES.
 */
public final class SecuredNodes implements AutoCloseable {
    private static final int CONTROLLER = 101;
    private static final int BROKER = 1;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private final Path root;
    private final String clientsProtocol;
    private final TestIssuer nodes = new TestIssuer("nodes");
    private final TestIssuer clients = new TestIssuer("clients");
    private final Map<Port, Integer> ports = new HashMap<>();
    private final Map<Integer, Process> processes = new HashMap<>();

    /** The ports of both nodes. */
    public enum Port {
        CLIENTS,
        CERTIFICATES,
        NODES,
        QUORUM,
        BROKER_HEALTH,
        CONTROLLER_HEALTH
    }

    /** Formats both nodes. {@code clientsProtocol} is SASL_SSL or SASL_PLAINTEXT. */
    public SecuredNodes(Path root, String clientsProtocol) throws IOException {
        this.root = root;
        this.clientsProtocol = clientsProtocol;
        for (Port port : Port.values()) {
            ports.put(port, FreePorts.next());
        }
        nodes.writePem(trusted());
        clients.writePem(root.resolve("clients.pem"));
        String clusterId = Uuids.random();
        for (int id : List.of(CONTROLLER, BROKER)) {
            NodeDirectory.format(root.resolve("node-" + id), clusterId, id, false);
        }
    }

    public int port(Port port) {
        return ports.get(port);
    }

    /** Returns the PEM file of the issuer of both nodes' certificates. */
    public Path trusted() {
        return root.resolve("nodes.pem");
    }

    /** Returns a PEM file with a new key and a certificate that the listener CERTIFICATES accepts. */
    public Path clientKey(String name) throws IOException {
        Path file = root.resolve(name + ".pem");
        clients.issue(name).writePem(file);
        return file;
    }

    /** Returns a PEM file with a new key and a certificate of the nodes' issuer. */
    public Path nodeKey(String name) throws IOException {
        Path file = root.resolve(name + ".pem");
        nodes.issue(name, "127.0.0.1", "localhost").writePem(file);
        return file;
    }

    /** Starts the broker, anew if it runs, and the controller unless it runs. Returns when the broker is ready. */
    public void start(Map<String, String> brokerProperties) throws IOException {
        if (processes.containsKey(BROKER)) {
            Process broker = processes.get(BROKER);
            broker.destroy();
            Awaitility.await("the end of the broker").atMost(PATIENCE).until(() -> !broker.isAlive());
        } else {
            launch(CONTROLLER, "controller", Port.CONTROLLER_HEALTH, Map.of());
        }
        Map<String, String> broker = new HashMap<>(Map.of(
                "listeners",
                String.join(",", listener(Port.CLIENTS), listener(Port.CERTIFICATES), listener(Port.NODES)),
                "inter.broker.listener.name",
                "NODES",
                "listener.name.nodes.ssl.client.auth",
                "required",
                "listener.name.certificates.ssl.client.auth",
                "required",
                "listener.name.certificates.ssl.truststore.location",
                root.resolve("clients.pem").toString(),
                "super.users",
                "User:admin"));
        broker.putAll(brokerProperties);
        launch(BROKER, "broker", Port.BROKER_HEALTH, broker);
        Awaitility.await("the broker").atMost(PATIENCE).until(this::isReady);
    }

    private String listener(Port port) {
        return port + "://127.0.0.1:" + port(port);
    }

    private boolean isReady() throws IOException {
        for (Map.Entry<Integer, Process> node : processes.entrySet()) {
            if (!node.getValue().isAlive()) {
                throw new IOException("node " + node.getKey() + " ended: " + Files.readString(output(node.getKey())));
            }
        }
        return Files.readString(output(BROKER)).contains("TIDEMARK READY");
    }

    private Path output(int id) {
        return root.resolve("node-" + id + ".out");
    }

    private void launch(int id, String role, Port health, Map<String, String> own) throws IOException {
        Properties properties = new Properties();
        properties.putAll(TestIssuer.keys("", nodeKey(role + "-" + id), trusted()));
        properties.put("process.roles", role);
        properties.put("node.id", Integer.toString(id));
        properties.put("log.dirs", root.resolve("node-" + id).toString());
        properties.put("controller.quorum.voters", CONTROLLER + "@127.0.0.1:" + port(Port.QUORUM));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put(
                "listener.security.protocol.map",
                "CONTROLLER:SSL,NODES:SSL,CERTIFICATES:SSL,CLIENTS:" + clientsProtocol);
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("health.port", Integer.toString(port(health)));
        properties.put("health.ssl", "true");
        if (id == BROKER) {
            properties.put("num.network.threads", new TestLoops().of(id));
        }
        properties.putAll(own);
        Path file = root.resolve("node-" + id + ".properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        ProcessBuilder builder = new ProcessBuilder("../scripts/tidemark.sh", "start", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(output(id).toFile());
        builder.environment().putAll(NodeClasses.environment());
        builder.environment().put("LOG_DIR", root.resolve("logs-" + id).toString());
        processes.put(id, builder.start());
    }

    @Override
    public void close() {
        processes.values().forEach(node -> node.destroyForcibly().onExit().join());
    }
}
