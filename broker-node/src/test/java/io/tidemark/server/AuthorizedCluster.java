package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.RawClient;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.console.ConsoleClient;
import io.tidemark.drill.plan.Loops;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.app.ControllerNode;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/**
 * A cluster with Kafka's authorizer in this process. Every user has a certificate with its name, and only "admin" is a
 * super user. A user with the name "broker-N" or "operator-NAME" connects to the inter-broker listener, with a
 * certificate of the nodes' issuer.
 */
public final class AuthorizedCluster implements AutoCloseable {
    public static final String ADMIN = "admin";

    /** The password of a listener that does not exist, which no response may contain. */
    static final String SECRET = "only-in-the-file";

    private static final int CONTROLLER = 101;
    private static final String HOST = "127.0.0.1";

    private final Path root;
    private final TestIssuer nodes = new TestIssuer("nodes");
    private final TestIssuer clients = new TestIssuer("clients");
    private final Path nodesTrust;
    private final Path clientsTrust;
    private final String clusterId = Uuids.random();
    private final int quorumPort = FreePorts.next();
    private final List<NodeDirectory> directories = new ArrayList<>();
    private final List<Broker> brokers = new ArrayList<>();
    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private final Map<String, Socket> connections = new ConcurrentHashMap<>();
    private final ControllerNode controller;
    private final Admin admin;

    public AuthorizedCluster(Path root, int brokerCount) throws IOException, InterruptedException {
        this.root = root;
        nodesTrust = nodes.writePem(root.resolve("nodes.pem"));
        clientsTrust = clients.writePem(root.resolve("clients.pem"));
        Map<String, String> properties = node("controller", CONTROLLER);
        properties.put("listeners", "CONTROLLER://" + HOST + ":" + quorumPort);
        ControllerConfig config = ControllerConfig.from(new ConfigReader("controller", properties));
        controller = ControllerNode.start(
                config, directory(config.directory(), CONTROLLER), (what, cause) -> fatal.add(what), null);
        for (int id = 1; id <= brokerCount; id++) {
            startBroker(id, brokerCount);
        }
        admin = Admin.create(client(ADMIN));
    }

    private Map<String, String> node(String role, int id) throws IOException {
        String name = role + "-" + id;
        Map<String, String> properties = new HashMap<>(TestIssuer.keys("", key(nodes, name), nodesTrust));
        properties.put("process.roles", role);
        properties.put("node.id", String.valueOf(id));
        properties.put("log.dirs", root.resolve(name).toString());
        properties.put("controller.quorum.voters", CONTROLLER + "@" + HOST + ":" + quorumPort);
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("listener.security.protocol.map", "CONTROLLER:SSL,BROKERS:SSL,CLIENTS:SSL");
        properties.put("ssl.client.auth", "required");
        properties.put("health.port", "-1");
        return properties;
    }

    private void startBroker(int id, int replicas) throws IOException, InterruptedException {
        Map<String, String> properties = node("broker", id);
        properties.put(
                "listeners",
                "BROKERS://%s:%d,CLIENTS://%s:%d".formatted(HOST, FreePorts.next(), HOST, FreePorts.next()));
        properties.put("inter.broker.listener.name", "BROKERS");
        properties.put("listener.name.clients.ssl.truststore.location", clientsTrust.toString());
        properties.put("listener.name.clients.ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/");
        properties.put("listener.name.other.ssl.keystore.password", SECRET);
        properties.put("authorizer.class.name", StandardAuthorizer.class.getName());
        properties.put("super.users", "User:" + ADMIN);
        properties.put("console.port", "0");
        properties.put(Loops.KEY, new TestLoops().of(id));

        properties.put("offsets.topic.replication.factor", String.valueOf(replicas));

        properties.put("transaction.state.log.replication.factor", String.valueOf(replicas));
        properties.put("transaction.state.log.min.isr", "1");

        BrokerConfig config = BrokerConfig.from(new ConfigReader("broker", properties));
        Broker broker = new Broker(config, directory(config.directory(), id), config.rpc(), fatal::add);
        brokers.add(broker);
        broker.start();
    }

    private NodeDirectory directory(Path path, int id) {
        NodeDirectory.format(path, clusterId, id, false);
        NodeDirectory directory = NodeDirectory.open(path, id);
        directories.add(directory);
        return directory;
    }

    private Path key(TestIssuer issuer, String name) {
        Path file = root.resolve(name + ".pem");
        try {
            return Files.exists(file) ? file : issuer.issue(name, HOST).writePem(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isOfNodes(String user) {
        return user.startsWith("broker-") || user.startsWith("operator-");
    }

    private Map<String, String> keys(String user) {
        return TestIssuer.keys("", key(isOfNodes(user) ? nodes : clients, user), nodesTrust);
    }

    private int port(String user) {
        return image().broker(1)
                .endpoint(isOfNodes(user) ? "BROKERS" : "CLIENTS")
                .port();
    }

    public ClusterImage image() {
        return BrokerCluster.newestImage(brokers);
    }

    public Admin admin() {
        return admin;
    }

    /** Returns the console of broker 1, for a browser with the user's certificate. */
    public ConsoleClient console(String user) {
        try (Certificates certificates = Certificates.open(user, keys(user))) {
            return new ConsoleClient(
                    HttpClient.newBuilder().sslContext(certificates.context()).build(),
                    brokers.get(0).console(),
                    "");
        }
    }

    /** Returns the properties of an unmodified client. */
    public Map<String, Object> client(String user) {
        Map<String, Object> properties = new HashMap<>(keys(user));
        properties.put("bootstrap.servers", HOST + ":" + port(user));
        properties.put("security.protocol", "SSL");
        return properties;
    }

    public KafkaProducer<String, String> producer(String user, Map<String, Object> more) {
        Map<String, Object> properties = client(user);
        properties.putAll(more);
        return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    }

    public KafkaConsumer<String, String> consumer(String user, Map<String, Object> more) {
        Map<String, Object> properties = client(user);
        properties.put("auto.offset.reset", "earliest");
        properties.putAll(more);
        return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    }

    /** Creates a topic with replicas on all brokers. Broker 1 leads partition 0, the next broker partition 1. */
    public Uuid createTopic(String name, int partitions) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            for (int i = 0; i < brokers.size(); i++) {
                replicas.computeIfAbsent(partition, any -> new ArrayList<>()).add((partition + i) % brokers.size() + 1);
            }
        }
        Uuid id = admin.createTopics(List.of(new NewTopic(name, replicas)))
                .topicId(name)
                .get();
        BrokerCluster.awaitSameMetadata(brokers);
        return id;
    }

    /** Commits one record in each partition of a topic, and an offset of a group. */
    void runTransaction(String user, String id, String topic, String group) {
        try (KafkaProducer<String, String> producer = producer(user, Map.of("transactional.id", id));
                KafkaConsumer<String, String> consumer = consumer(user, Map.of("group.id", group))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < image().topic(topic).partitions().size(); i++) {
                producer.send(new ProducerRecord<>(topic, i, "key", "value"));
            }
            ConsumerGroupMetadata member = consumer.groupMetadata();
            producer.sendOffsetsToTransaction(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)), member);
            producer.commitTransaction();
        }
    }

    public static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    /** Returns when the ACLs are in force on every broker. */
    public void add(AclBinding... acls) throws Exception {
        admin.createAcls(List.of(acls)).all().get();
        BrokerCluster.awaitSameMetadata(brokers);
    }

    public void remove(AclBinding... acls) throws Exception {
        assertThat(admin.deleteAcls(
                                Arrays.stream(acls).map(AclBinding::toFilter).toList())
                        .all()
                        .get())
                .hasSize(acls.length);
        BrokerCluster.awaitSameMetadata(brokers);
    }

    /** Sends a request to broker 1, on the one connection of that user, and returns the response. */
    public AbstractResponse call(String user, AbstractRequest request) {
        send(user, request);
        return receive(user, request.apiKey(), request.version());
    }

    /** @param request header and body, with the correlation id 0 */
    public AbstractResponse call(String user, ApiKeys api, short version, byte[] request) {
        send(user, ByteBuffer.wrap(request));
        return receive(user, api, version);
    }

    public void send(String user, AbstractRequest request) {
        send(user, request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "raw", 0)));
    }

    private void send(String user, ByteBuffer request) {
        try {
            connections.computeIfAbsent(user, this::connect).getOutputStream().write(RawClient.frame(request));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public AbstractResponse receive(String user, ApiKeys api, short version) {
        try {
            DataInputStream in = new DataInputStream(connections.get(user).getInputStream());
            ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            return AbstractResponse.parseResponse(response, new RequestHeader(api, version, "raw", 0));
        } catch (IOException e) {
            throw new UncheckedIOException("no response to " + api + " v" + version + " of " + user, e);
        }
    }

    private Socket connect(String user) {
        try (Certificates certificates = Certificates.open(user, keys(user))) {
            Socket socket = certificates.context().getSocketFactory().createSocket(HOST, port(user));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) BrokerCluster.PATIENCE.toMillis());
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the connection that {@link #send} uses for the user. */
    public void disconnect(String user) throws IOException {
        connections.remove(user).close();
    }

    @Override
    public void close() throws IOException {
        List<String> failures = List.copyOf(fatal);
        admin.close();
        for (Socket connection : connections.values()) {
            connection.close();
        }
        brokers.parallelStream().forEach(Broker::closeAbruptly);
        controller.close();
        directories.forEach(NodeDirectory::close);
        assertThat(failures).isEmpty();
    }
}
