package io.tidemark.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.net.RawClient;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.Listener;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.ProtectionConfig;
import io.tidemark.config.SavedText;
import io.tidemark.node.ClientSettings;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.SecuredMark;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.app.ControllerNode;
import io.tidemark.tls.Certificates;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Removes each key that {@code tidemark cluster secure} gives a node, in turn (U4.14). Every user may read the topic,
 * so only the login stands between a client and the record.
 */
@Tag("long")
class SecurityKeysRemovedTest {
    private static final String RECORD = "card-4711";
    private static final short FETCH_BY_NAME = 12;
    private static final Set<String> PLACE =
            Set.of("process.roles", "node.id", "controller.quorum.voters", "log.dirs", "metadata.log.dir");

    private static Path data;
    private static Map<String, String> ofController;
    private static Map<String, String> ofBroker;
    private static int port;

    private final List<AutoCloseable> running = new ArrayList<>();

    @BeforeAll
    static void secureACluster(@TempDir Path folder) throws Exception {
        data = folder.resolve("data");
        port = FreePorts.next();
        Files.write(
                folder.resolve("two.conf"),
                List.of(
                        "101 controller 127.0.0.1 " + FreePorts.next() + " " + folder.resolve("controller"),
                        "1 broker 127.0.0.1 " + port + " " + folder.resolve("broker"),
                        "set controller health.port=" + FreePorts.next(),
                        "set broker health.port=" + FreePorts.next(),
                        "set broker listeners=CLIENTS://127.0.0.1:%d,NODES://127.0.0.1:%d,CERTIFICATES://127.0.0.1:%d"
                                .formatted(port, FreePorts.next(), FreePorts.next()),
                        "set broker console.port=-1"));
        try {
            cluster(folder, "secure");
            try (Admin admin = Admin.create(admin())) {
                admin.createTopics(List.of(new NewTopic("ledger", 1, (short) 1)))
                        .all()
                        .get();
                admin.createAcls(List.of(AuthorizedCluster.allow("*", AclOperation.READ, ResourceType.TOPIC, "ledger")))
                        .all()
                        .get();
            }
            write();
            ofController = SavedText.properties(data.resolve("config/node-101.properties"));
            ofBroker = SavedText.properties(data.resolve("config/node-1.properties"));
        } finally {
            cluster(folder, "down");
        }
    }

    private static void cluster(Path folder, String command) throws Exception {
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        environment.put("TIDEMARK_INVENTORY", folder.resolve("two.conf").toString());
        environment.put("HOME", folder.toString());
        ProcessCluster.Run run = ProcessCluster.run(
                List.of("../scripts/cluster.sh", "--data", data.toString(), command), environment, folder, 300);
        assertThat(run.status()).as(run.output()).isZero();
    }

    private static Map<String, Object> admin() throws IOException {
        Map<String, Object> settings =
                new HashMap<>(ClientSettings.read(data.resolve("security/users/admin/admin.properties")));
        settings.put("bootstrap.servers", "127.0.0.1:" + port);
        return settings;
    }

    /** Also shows that the broker leads the partition. */
    private static void write() throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(admin(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("ledger", RECORD)).get();
        }
    }

    @AfterEach
    void stop() throws Exception {
        while (!running.isEmpty()) {
            running.removeLast().close();
        }
    }

    static Stream<String> keysOfTheBroker() {
        return securityKeys(ofBroker);
    }

    static Stream<String> keysOfTheController() {
        return securityKeys(ofController);
    }

    private static Stream<String> securityKeys(Map<String, String> file) {
        assertThat(file).containsKeys("authorizer.class.name", "ssl.keystore.location");
        return file.keySet().stream().filter(key -> !PLACE.contains(key) && !key.equals("console.port"));
    }

    @ParameterizedTest
    @MethodSource("keysOfTheBroker")
    void brokerWithoutAKeyServesNoRecordWithoutALogin(String key) throws Exception {
        servesNoRecord(ofController, without(ofBroker, key));
    }

    @ParameterizedTest
    @MethodSource("keysOfTheController")
    void controllerWithoutAKeyLetsNoRecordBeServedWithoutALogin(String key) throws Exception {
        servesNoRecord(without(ofController, key), ofBroker);
    }

    private void servesNoRecord(Map<String, String> controller, Map<String, String> broker) throws Exception {
        BrokerConfig config;
        try {
            startController(controller);
            config = startBroker(broker);
        } catch (ConfigException | DirectoryException refused) {
            // A node that does not start serves nothing. The test below shows that the whole files start.
            return;
        } catch (IOException refused) {
            // Any other failure, such as a port in use, would prove nothing.
            assertThat(refused).hasMessageStartingWith("super.users is not set");
            return;
        }
        assertThat(readWithoutLogin(config)).doesNotContain(RECORD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listenerLosesItsLoginOnlyIfThatIsMeant(boolean marked) throws Exception {
        Map<String, String> open = without(ofBroker, "listener.name.certificates.ssl.client.auth");
        startController(ofController);
        startBroker(ofBroker);
        stop();
        if (!marked) {
            Files.delete(Path.of(ofBroker.get("log.dirs"), SecuredMark.SECURED));
        }
        for (int attempt = 0; attempt < 2; attempt++) {
            startController(ofController);
            assertThatThrownBy(() -> startBroker(open))
                    .hasMessageContainingAll("a login on the listener CERTIFICATES", "security.waive=CERTIFICATES");
            stop();
        }

        open.put(ProtectionConfig.WAIVE, "CERTIFICATES");
        startController(ofController);
        assertThat(readWithoutLogin(startBroker(open))).contains(RECORD);
        stop();
        startController(ofController);
        assertThat(readWithoutLogin(startBroker(ofBroker))).doesNotContain(RECORD);
    }

    @Test
    void controllerWithoutAnyKeyDoesNotStartAlsoWithoutItsMark() throws Exception {
        startController(ofController);
        stop();
        Map<String, String> open = new HashMap<>(ofController);
        open.keySet().retainAll(PLACE);
        assertThatThrownBy(() -> startController(open)).hasMessageContaining("security.waive=authorizer,controllers");
        stop();

        Files.delete(Path.of(open.get("metadata.log.dir"), SecuredMark.SECURED));
        assertThatThrownBy(() -> startController(open))
                .hasMessageContainingAll("the cluster is secured", "security.waive=controllers");
    }

    private static Map<String, String> without(Map<String, String> file, String key) {
        Map<String, String> rest = new HashMap<>(file);
        rest.remove(key);
        return rest;
    }

    private void startController(Map<String, String> file) throws IOException {
        ControllerConfig config = ControllerConfig.from(new ConfigReader("controller", file));
        NodeDirectory directory = NodeDirectory.open(config.directory(), config.nodeId());
        running.add(directory);
        running.add(ControllerNode.start(config, directory, (what, cause) -> {}, null));
    }

    private BrokerConfig startBroker(Map<String, String> file) throws Exception {
        BrokerConfig config = BrokerConfig.from(new ConfigReader("broker", file));
        NodeDirectory directory = NodeDirectory.openAny(config);
        running.add(directory);
        Broker broker =
                new Broker(config, directory, config.rpc(), why -> {}, BrokerHealth.on(NodeConfig.of(config), null));
        running.add(broker::close);
        broker.start();
        return config;
    }

    /** Returns all that the listeners answer to a fetch, with and without TLS. */
    private static String readWithoutLogin(BrokerConfig config) throws Exception {
        write();
        Map<String, String> trust = Map.of(
                "ssl.truststore.type", "PEM", "ssl.truststore.location", ofBroker.get("ssl.truststore.location"));
        StringBuilder answers = new StringBuilder();
        try (Certificates anonymous = Certificates.open("anonymous", trust)) {
            for (Listener listener : config.listeners().bound()) {
                answers.append(fetch(SocketFactory.getDefault(), listener.port()));
                answers.append(fetch(anonymous.context().getSocketFactory(), listener.port()));
            }
        }
        return answers.toString();
    }

    private static String fetch(SocketFactory sockets, int to) throws SocketTimeoutException {
        FetchRequest.PartitionData row =
                new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.empty());
        FetchRequest request = FetchRequest.Builder.forConsumer(
                        FETCH_BY_NAME, 0, 1, Map.of(new TopicPartition("ledger", 0), row))
                .build(FETCH_BY_NAME);
        try (Socket socket = sockets.createSocket("127.0.0.1", to)) {
            socket.setSoTimeout(RawClient.TIMEOUT_MS);
            socket.getOutputStream()
                    .write(RawClient.frame(
                            request.serializeWithHeader(new RequestHeader(ApiKeys.FETCH, FETCH_BY_NAME, "raw", 0))));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return new String(in.readNBytes(in.readInt()), ISO_8859_1);
        } catch (SocketTimeoutException noVerdict) {
            throw noVerdict;
        } catch (IOException closed) {
            return "";
        }
    }
}
