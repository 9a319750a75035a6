package io.tidemark.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import kafka.server.SharedServer;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.MetadataCache;

/** The cluster of a test that extends Kafka's {@code IntegrationTestHarness}: one controller and the test's brokers. */
public final class HarnessCluster {
    private static final int CONTROLLER = 1000;
    /** The harness chooses addresses and directories for Kafka's servers; the nodes choose their own. */
    private static final Set<String> PLACES = Set.of(
            "node.id",
            "broker.id",
            "listeners",
            "advertised.listeners",
            "listener.security.protocol.map",
            "security.inter.broker.protocol",
            "log.dir",
            "metadata.log.dir");

    private final Insides insides = new Insides();
    private final Nodes nodes;

    public HarnessCluster(List<KafkaConfig> configs, int transactionVersion) {
        Map<Integer, Map<String, String>> perServer = new TreeMap<>();
        configs.forEach(config -> perServer.put(config.nodeId(), properties(config)));
        List<Integer> brokers = List.copyOf(perServer.keySet());
        // Kafka's brokers read some of the keys that Tidemark's controllers read.
        perServer.put(CONTROLLER, properties(configs.get(0)));
        nodes = NodesClient.format(new Nodes.Spec(
                List.of(CONTROLLER),
                brokers,
                1,
                "PLAINTEXT",
                "PLAINTEXT",
                Map.of("transaction.version", Integer.toString(transactionVersion)),
                perServer));
    }

    private static Map<String, String> properties(KafkaConfig config) {
        Map<String, String> properties = new HashMap<>();
        config.originals().forEach((key, value) -> properties.put(key, value.toString()));
        properties.keySet().removeAll(PLACES);
        return properties;
    }

    public void start() {
        nodes.start();
    }

    /** Fails the test if a node met an error that would have ended its process. */
    public void stop() {
        nodes.stop();
        assertEquals(List.of(), nodes.fatal());
    }

    /** The harness casts its brokers to Kafka's class, and its tests look at the brokers' logs. */
    public KafkaBroker broker(int id) {
        KafkaBroker standIn = BrokerStandIn.of(id, nodes, insides);
        MetadataCache metadata = mock(KRaftMetadataCache.class, delegatesTo(standIn.metadataCache()));
        LogStandIns logs = new LogStandIns(id, nodes, insides);
        return mock(BrokerServer.class, call -> switch (call.getMethod().getName()) {
            case "metadataCache" -> metadata;
            case "replicaManager" -> logs.replicaManager();
            case "logManager" -> logs.logManager();
            // It has no metadata loader, so the harness does not wait for an offset of Kafka's metadata log.
            case "sharedServer" -> mock(SharedServer.class);
            case "transactionCoordinator" -> throw insides.reach("BrokerServer.transactionCoordinator");
            default -> delegatesTo(standIn).answer(call);
        });
    }

    /** The harness asks the controller only for the end of its metadata log, and does not use the answer here. */
    public ControllerServer controller() {
        return mock(ControllerServer.class, call -> {
            if (call.getMethod().getName().equals("raftManager")) {
                return mock(call.getMethod().getReturnType(), RETURNS_DEEP_STUBS);
            }
            throw insides.reach("ControllerServer." + call.getMethod().getName());
        });
    }
}
