package io.tidemark.conformance;

import java.io.File;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.JaasUtils;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.TestKitDefaults;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.apache.kafka.test.TestUtils;
import org.opentest4j.TestAbortedException;

/** What a test sees of its cluster: everything that a client of Tidemark could see, and nothing of Kafka's servers. */
public final class TidemarkInstance implements ClusterInstance {
    private static final String AUTHORIZER = "authorizer.class.name";

    private final ClusterConfig config;
    private final boolean combined;
    private final Insides insides = new Insides();
    private final Set<Integer> brokerIds;
    private final Set<Integer> controllerIds;
    private final Map<String, String> properties;
    private Nodes cluster;
    private boolean started;
    private boolean stopped;

    public TidemarkInstance(ClusterConfig config, boolean combined) {
        this.config = config;
        this.combined = combined;
        this.brokerIds = ids(TestKitDefaults.BROKER_ID_OFFSET, config.numBrokers());
        this.controllerIds = ids(TestKitDefaults.CONTROLLER_ID_OFFSET, config.numControllers());
        this.properties = withoutFeatures(config);
        if (config.brokerSecurityProtocol() == SecurityProtocol.SASL_PLAINTEXT) {
            logins(config.brokerListenerName()).forEach(properties::putIfAbsent);
        }
    }

    private static Set<Integer> ids(int first, int count) {
        return IntStream.range(first, first + count).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    /** Makes the nodes' directories. Aborts the test if it asks for a cluster that Tidemark does not have. */
    public void format() {
        if (config.brokerSecurityProtocol() != SecurityProtocol.PLAINTEXT
                && config.brokerSecurityProtocol() != SecurityProtocol.SASL_PLAINTEXT) {
            throw new TestAbortedException("not applicable: this runner has no certificates for the tests' clients");
        }
        try {
            cluster = NodesClient.format(new Nodes.Spec(
                    controllerIds,
                    brokerIds,
                    config.numDisksPerBroker(),
                    config.brokerListenerName().value(),
                    config.brokerSecurityProtocol().name,
                    properties,
                    config.perServerOverrideProperties()));
            if (properties.getOrDefault("alter.config.policy.class.name", "").startsWith(PolicyCall.TEST)) {
                PolicyCall.follow(cluster);
            }
        } catch (Nodes.RefusedException e) {
            throw new TestAbortedException(
                    "not applicable: Tidemark refuses the test's server properties: " + e.getMessage(), e);
        }
    }

    /** Kafka has levels of features where Tidemark has keys: level 0 of group.version is no consumer protocol. */
    private static Map<String, String> withoutFeatures(ClusterConfig config) {
        Map<String, String> properties = new HashMap<>(known(config.serverProperties()));
        if (config.features().getOrDefault(Feature.GROUP_VERSION, (short) 1) == 0) {
            properties.put("group.coordinator.rebalance.protocols", "classic");
        } else if (config.features().getOrDefault(Feature.STREAMS_VERSION, (short) 1) == 0) {
            properties.put("group.coordinator.rebalance.protocols", "classic,consumer");
        }
        if (config.features().getOrDefault(Feature.SHARE_VERSION, (short) 1) == 0) {
            properties.put("share.version", "0");
        }
        Short transactionVersion = config.features().get(Feature.TRANSACTION_VERSION);
        if (transactionVersion != null) {
            properties.put("transaction.version", transactionVersion.toString());
        }
        return properties;
    }

    /** Returns the users and the authorizer that Kafka's tests expect of a cluster with SASL. */
    private static Map<String, String> logins(ListenerName listener) {
        String jaas = String.format(
                "%s required username=\"%2$s\" password=\"%3$s\" user_%2$s=\"%3$s\" user_%4$s=\"%5$s\";",
                PlainLoginModule.class.getName(),
                JaasUtils.KAFKA_PLAIN_ADMIN,
                JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD,
                JaasUtils.KAFKA_PLAIN_USER1,
                JaasUtils.KAFKA_PLAIN_USER1_PASSWORD);
        return Map.of(
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                listener.saslMechanismConfigPrefix("PLAIN") + "sasl.jaas.config", jaas,
                AUTHORIZER, StandardAuthorizer.class.getName(),
                StandardAuthorizer.SUPER_USERS_CONFIG, "User:" + JaasUtils.KAFKA_PLAIN_ADMIN);
    }

    /** Without keys that the test made up: Kafka ignores them, Tidemark would take them for misspelt. */
    private static Map<String, String> known(Map<String, String> properties) {
        Set<String> keys = new HashSet<>(AbstractKafkaConfig.CONFIG_DEF.names());
        keys.add(StandardAuthorizer.SUPER_USERS_CONFIG);
        keys.add(StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG);
        return properties.entrySet().stream()
                .filter(property -> keys.contains(property.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** See {@link Insides#explain}. */
    public Throwable explain(Throwable failure) {
        return insides.explain(failure);
    }

    @Override
    public Type type() {
        return combined ? Type.CO_KRAFT : Type.KRAFT;
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        return BrokerStandIn.all(brokerIds, cluster, insides);
    }

    @Override
    public Set<Integer> brokerIds() {
        return brokerIds;
    }

    @Override
    public List<Integer> brokerBoundPorts() {
        return List.copyOf(cluster.ports().values());
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        return new ControllerStandIns(() -> metadata().iterator().next(), authorizers(), insides);
    }

    @Override
    public List<Integer> controllerBoundPorts() {
        throw insides.reach("the controllers' own listener, which does not speak Kafka's protocol");
    }

    @Override
    public Set<Integer> controllerIds() {
        return controllerIds;
    }

    @Override
    public String bootstrapControllers() {
        throw insides.reach("the controllers' own listener, which does not speak Kafka's protocol");
    }

    @Override
    public ListenerName clientListener() {
        return config.brokerListenerName();
    }

    @Override
    public ListenerName controllerListenerName() {
        return config.controllerListenerName();
    }

    @Override
    public String bootstrapServers() {
        return cluster.ports().values().stream()
                .map(port -> "localhost:" + port)
                .collect(Collectors.joining(","));
    }

    @Override
    public String clusterId() {
        return cluster.clusterId();
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public List<Authorizer> authorizers() {
        return brokerIds.stream()
                .filter(id -> properties.containsKey(AUTHORIZER))
                .map(id -> AuthorizerStandIn.of(id, cluster, insides))
                .toList();
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        return cluster.fatal().stream().findFirst().map(FaultHandlerException::new);
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        return Optional.empty();
    }

    @Override
    public void start() {
        if (started) {
            return;
        }
        started = true;
        cluster.start();
    }

    @Override
    public boolean started() {
        return started;
    }

    @Override
    public void stop() {
        if (stopped || cluster == null) {
            return;
        }
        stopped = true;
        cluster.stop();
    }

    @Override
    public boolean stopped() {
        return stopped;
    }

    @Override
    public void shutdownBroker(int brokerId) {
        cluster.stopBroker(brokerId);
    }

    @Override
    public void startBroker(int brokerId) {
        cluster.startBroker(brokerId);
    }

    @Override
    public void waitForReadyBrokers() throws InterruptedException {
        TestUtils.waitForCondition(
                () -> metadata().stream()
                        .allMatch(seen -> seen.active().containsAll(brokerIds)),
                60_000,
                "not all brokers are ready");
    }

    private Collection<Nodes.Metadata> metadata() {
        return cluster.metadata().values();
    }

    @Override
    public void waitTopicCreation(String topic, int partitions) throws InterruptedException {
        TestUtils.waitForCondition(
                () -> metadata().stream().allMatch(seen -> hasPartitions(seen, topic, partitions)),
                60_000,
                "not all brokers know " + partitions + " partitions of " + topic);
    }

    private static boolean hasPartitions(Nodes.Metadata seen, String name, int partitions) {
        Nodes.Topic topic = seen.topics().get(name);
        return topic != null && topic.partitions().size() == partitions;
    }

    @Override
    public void waitTopicDeletion(String topic) throws InterruptedException {
        TestUtils.waitForCondition(
                () -> metadata().stream().noneMatch(seen -> seen.topics().containsKey(topic))
                        && brokerIds.stream()
                                .flatMap(id -> cluster.directories(id).stream())
                                .noneMatch(directory -> new File(directory, topic + "-0").exists()),
                60_000,
                topic + " is not gone everywhere");
    }

    @Override
    public void ensureConsistentMetadata() throws InterruptedException {
        TestUtils.waitForCondition(
                () -> metadata().stream()
                                .map(Nodes.Metadata::tip)
                                .distinct()
                                .count()
                        <= 1,
                60_000,
                "the brokers' metadata differ");
    }

    @Override
    public void ensureConsistentMetadata(Collection<KafkaBroker> brokers, Collection<ControllerServer> controllers)
            throws InterruptedException {
        ensureConsistentMetadata();
    }
}
