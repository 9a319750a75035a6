package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.app.ControllerNode;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** U2.7: from {@code format --add-scram} to the first login. */
@Tag("long")
class FirstUserTest {
    private static final String HOST = TestNodes.HOST;

    @TempDir
    private Path root;

    private final int quorumPort = FreePorts.next();
    private final int clientsPort = FreePorts.next();
    private final List<String> fatal = new CopyOnWriteArrayList<>();

    @Test
    void brokerStartsOnlyWithASuperUserThatWasFormatted() throws Exception {
        try (TestNodes nodes = new TestNodes(root)) {
            String clusterId = Uuids.random();
            ControllerConfig config = format(node(nodes, "controller", 101), clusterId);
            Map<String, String> broker = broker(nodes);
            Path data = Path.of(broker.get("log.dirs"));
            NodeDirectory.format(data, clusterId, 1, false);
            try (NodeDirectory metadata = NodeDirectory.open(config.directory(), 101);
                    NodeDirectory node = NodeDirectory.open(data, 1);
                    ControllerNode controller =
                            ControllerNode.start(config, metadata, (what, cause) -> fatal.add(what), null)) {
                assertThatThrownBy(() -> usersSeenByAdmin(broker, node, "User:root"))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("none of [User:root] has a SCRAM credential");
                assertThat(usersSeenByAdmin(broker, node, "User:admin")).containsExactly("admin");
                assertThat(controller.image().access().secret()).isNotEmpty();
            }
        }
        assertThat(fatal).isEmpty();
    }

    private Map<String, String> node(TestNodes nodes, String role, int id) {
        Map<String, String> keys = new HashMap<>(nodes.keys(role + "-" + id));
        keys.put("process.roles", role);
        keys.put("node.id", String.valueOf(id));
        keys.put("log.dirs", root.resolve(role).toString());
        keys.put("controller.quorum.voters", "101@" + HOST + ":" + quorumPort);
        keys.put("controller.listener.names", "CONTROLLER");
        keys.put("listener.security.protocol.map", "CONTROLLER:SSL,CLIENTS:SASL_PLAINTEXT");
        keys.put("health.port", "-1");
        return keys;
    }

    private ControllerConfig format(Map<String, String> keys, String clusterId) throws Exception {
        Path file = root.resolve("controller.properties");
        SecretFile.write(file, keys.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")));
        ProcessCluster.Run format = ProcessCluster.run(
                List.of(
                        "../scripts/tidemark.sh",
                        "format",
                        "--cluster-id=" + clusterId,
                        "--config=" + file,
                        "--add-scram=SCRAM-SHA-512=[name=admin,password=pencil]"),
                NodeClasses.environment(),
                root,
                60);
        assertThat(format.status()).as(format.output()).isZero();
        return ControllerConfig.load(file);
    }

    private Map<String, String> broker(TestNodes nodes) {
        Map<String, String> keys = node(nodes, "broker", 1);
        keys.put("listeners", "CLIENTS://" + HOST + ":" + clientsPort);
        keys.put("inter.broker.listener.name", "CLIENTS");
        keys.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        keys.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512");
        keys.put("listener.name.clients.scram-sha-512.sasl.jaas.config", login());
        keys.put("authorizer.class.name", StandardAuthorizer.class.getName());
        keys.put("num.network.threads", new TestLoops().of(1));
        return keys;
    }

    private static String login() {
        return ScramLoginModule.class.getName() + " required username=\"admin\" password=\"pencil\";";
    }

    /** Starts the broker with that super user, and logs in. */
    private List<String> usersSeenByAdmin(Map<String, String> keys, NodeDirectory node, String superUser)
            throws Exception {
        keys.put("super.users", superUser);
        BrokerConfig config = BrokerConfig.from(new ConfigReader("broker", keys));
        Broker broker = new Broker(config, node, config.rpc(), fatal::add);
        try {
            broker.start();
            try (Admin admin = Admin.create(Map.of(
                    "bootstrap.servers",
                    HOST + ":" + clientsPort,
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "SCRAM-SHA-512",
                    "sasl.jaas.config",
                    login()))) {
                return admin.describeUserScramCredentials().users().get();
            }
        } finally {
            broker.closeAbruptly();
        }
    }
}
