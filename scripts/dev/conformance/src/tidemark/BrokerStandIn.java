package io.tidemark.conformance;

import static org.mockito.Mockito.mock;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import kafka.network.SocketServer;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.MetadataCache;

/**
 * Stands where tests expect Kafka's broker object: can be stopped and started, tells its port (as its socket server does,
 * too), the test's properties, and what metadata it acts on. Anything else is Kafka's inside.
 */
final class BrokerStandIn {
    private final int id;
    private final Nodes cluster;
    private final Insides insides;
    private final KafkaConfig config;

    private BrokerStandIn(int id, Nodes cluster, Insides insides) {
        this.id = id;
        this.config = new KafkaConfig(cluster.kafkaProperties(id), false);
        this.cluster = cluster;
        this.insides = insides;
    }

    static KafkaBroker of(int id, Nodes cluster, Insides insides) {
        BrokerStandIn standIn = new BrokerStandIn(id, cluster, insides);
        return proxy(
                KafkaBroker.class, (proxy, method, arguments) -> standIn.broker(method.getName(), proxy, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object broker(String method, Object proxy, Object[] arguments) {
        switch (method) {
            case "shutdown" -> cluster.stopBroker(id);
            case "startup" -> cluster.startBroker(id);
            case "awaitShutdown" -> {
                // A stop returns when the broker is down.
            }
            case "isShutdown" -> {
                return !running();
            }
            case "brokerState" -> {
                return running() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING;
            }
            case "clusterId" -> {
                return cluster.clusterId();
            }
            case "config" -> {
                return config;
            }
            case "groupCoordinator" -> {
                return proxy(
                        GroupCoordinator.class,
                        (coordinator, called, parameters) -> coordinator(called.getName(), coordinator, parameters));
            }
            case "logManager" -> {
                // The tests of tiered storage read only a log's config. Others want its files.
                return cluster.kafkaProperties(id).containsKey(Nodes.TIERED)
                        ? new LogStandIns(id, cluster, insides).logManager()
                        : object("KafkaBroker", method, proxy, arguments);
            }
            case "boundPort" -> {
                return cluster.ports().get(id);
            }
            case "socketServer" -> {
                return mock(SocketServer.class, call -> {
                    if (call.getMethod().getName().equals("boundPort")) {
                        return cluster.ports().get(id);
                    }
                    throw insides.reach("SocketServer." + call.getMethod().getName());
                });
            }
            case "metadataCache" -> {
                return proxy(
                        MetadataCache.class,
                        (cache, called, parameters) -> metadata(called.getName(), cache, parameters));
            }
            default -> {
                return object("KafkaBroker", method, proxy, arguments);
            }
        }
        return null;
    }

    private Object coordinator(String method, Object proxy, Object[] arguments) {
        // What the topic of the offsets is created with is the creator's choice to Tidemark.
        return method.equals("groupMetadataTopicConfigs")
                ? new Properties()
                : object("GroupCoordinator", method, proxy, arguments);
    }

    private Object metadata(String method, Object proxy, Object[] arguments) {
        Nodes.Metadata seen = cluster.metadata().get(id);
        return switch (method) {
            case "numPartitions" ->
                topic(seen, arguments[0]).map(topic -> topic.partitions().size());
            case "getLeaderAndIsr" ->
                topic(seen, arguments[0])
                        .map(Nodes.Topic::partitions)
                        .filter(partitions -> (Integer) arguments[1] < partitions.size())
                        .map(partitions -> partitions.get((Integer) arguments[1]))
                        .map(partition -> new LeaderAndIsr(
                                partition.leader(),
                                partition.leaderEpoch(),
                                partition.isr(),
                                LeaderRecoveryState.RECOVERED,
                                partition.partitionEpoch()));
            case "getAliveBrokerNodes" ->
                seen.active().stream()
                        .map(alive ->
                                new Node(alive, "localhost", cluster.ports().get(alive)))
                        .toList();
            case "hasAliveBroker" -> seen.active().contains((Integer) arguments[0]);
            case "isBrokerFenced" -> seen.fenced().contains((Integer) arguments[0]);
            default -> object("MetadataCache", method, proxy, arguments);
        };
    }

    private Object object(String type, String method, Object proxy, Object[] arguments) {
        return switch (method) {
            case "toString" -> "broker " + id;
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> proxy == arguments[0];
            default -> throw insides.reach(type + "." + method);
        };
    }

    private boolean running() {
        return cluster.metadata().containsKey(id);
    }

    private static Optional<Nodes.Topic> topic(Nodes.Metadata seen, Object name) {
        return Optional.ofNullable(seen.topics().get((String) name));
    }

    /** All of a cluster. */
    static Map<Integer, KafkaBroker> all(Iterable<Integer> ids, Nodes cluster, Insides insides) {
        Map<Integer, KafkaBroker> brokers = new TreeMap<>();
        ids.forEach(id -> brokers.put(id, of(id, cluster, insides)));
        return brokers;
    }
}
