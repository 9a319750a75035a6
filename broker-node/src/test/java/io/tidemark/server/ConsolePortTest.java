package io.tidemark.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.PortClaim;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console admits only the addresses that its listener does, and leaves its default port to nodes. */
@Tag("cluster")
class ConsolePortTest {
    private static final String OVERRIDES = "max.connections.per.ip.overrides";

    @Test
    void addressWithoutConnectionsGetsNoAnswerAlsoOnAnOpenOne(@TempDir Path root) throws Exception {
        Map<String, String> keys = Map.of("max.connections.per.ip", "0", OVERRIDES, "127.0.0.1:100,127.0.0.2:1");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, keys);
                Admin admin = GroupClients.admin(cluster)) {
            int port = URI.create(cluster.console(1)).getPort();
            assertThat(answers(port, "127.0.0.2")).isTrue();
            assertThat(answers(port, "127.0.0.3")).isFalse();
            try (Socket early = connect(port, "127.0.0.2")) {
                ConfigEntry others = new ConfigEntry(OVERRIDES, "127.0.0.1:100,127.0.0.3:1");
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                                List.of(new AlterConfigOp(others, AlterConfigOp.OpType.SET))))
                        .all()
                        .get();
                await().atMost(BrokerCluster.PATIENCE).until(() -> answers(port, "127.0.0.3"));
                assertThat(answers(early)).isFalse();
            }
        }
    }

    @Test
    void takenPortStopsABrokerOnlyIfItsFileNamesIt() throws IOException {
        int port = FreePorts.next();
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(started(other.getLocalPort(), Map.of(), ClusterImage.EMPTY)
                            .address())
                    .isNull();
            assertThatThrownBy(() -> started(port, Map.of("console.port", "" + port), ClusterImage.EMPTY))
                    .hasMessageContainingAll("127.0.0.1:" + port, "console.port");
        }
    }

    @Test
    void consoleGivesWayToABrokerThatStartsLaterOrIsDown(@TempDir Path root) throws IOException {
        int port = FreePorts.next();
        ConsoleWiring first = started(port, Map.of(), ClusterImage.EMPTY);
        String listener = "PLAINTEXT://127.0.0.1:" + port;
        try (BrokerCluster cluster =
                new BrokerCluster(root, 1, 1, Map.of("listeners", listener, "advertised.listeners", listener))) {
            first.reopen();
            first.reopen();
            assertThat(first.address()).isNull();
            ClusterImage image = cluster.image();
            cluster.stop(1);
            assertThat(started(port, Map.of(), image).address()).isNull();
        } finally {
            first.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyADefaultPortGivesWayAndItReturnsIfNoNodeTakesIt(boolean named) throws IOException {
        int port = FreePorts.next();
        ConsoleWiring console = started(port, named ? Map.of("console.port", "" + port) : Map.of(), ClusterImage.EMPTY);
        try {
            PortClaim.make("127.0.0.1", port);
            console.reopen();
            assertThat(console.address() != null).isEqualTo(named);
            console.reopen();
            assertThat(console.address()).isEqualTo("http://127.0.0.1:" + port + "/");
        } finally {
            console.close();
        }
    }

    /** Starts only the console of a broker 7, which admits no address, and whose default port is {@code port}. */
    private static ConsoleWiring started(int port, Map<String, String> more, ClusterImage image) throws IOException {
        Map<String, String> keys = new HashMap<>(more);
        keys.putAll(Map.of("node.id", "7", "process.roles", "broker", "log.dirs", "/unused"));
        keys.put("controller.quorum.voters", "2@127.0.0.1:1");
        keys.put("listeners", "PLAINTEXT://127.0.0.1:" + (port - ConsoleConfig.DISTANCE));
        BrokerConfig config = BrokerConfig.from(new ConfigReader("test", keys));
        ConsoleWiring part = new ConsoleWiring(
                new BrokerContext(config, null, null, null, () -> image, null, null),
                new SecuredListeners(config.listeners(), config.security(), Optional.empty(), null, null, AuditLog.OFF),
                address -> false,
                null);
        part.start();
        return part;
    }

    private static Socket connect(int port, String from) throws IOException {
        Socket socket = new Socket(InetAddress.getByName("127.0.0.1"), port, InetAddress.getByName(from), 0);
        socket.setSoTimeout((int) BrokerCluster.PATIENCE.toMillis());
        return socket;
    }

    private static boolean answers(int port, String from) throws IOException {
        try (Socket socket = connect(port, from)) {
            return answers(socket);
        }
    }

    private static boolean answers(Socket socket) throws IOException {
        try {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (SocketException reset) {
            return false;
        }
    }
}
