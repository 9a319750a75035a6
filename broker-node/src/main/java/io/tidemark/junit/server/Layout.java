package io.tidemark.junit.server;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.KnownKeys;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;

/**
 * Builds the configuration of a test cluster's controller and brokers. It reserves their ports and formats their
 * directories, which stay the same across restarts, until {@link #close} frees and deletes them.
 */
final class Layout implements AutoCloseable {
    static final String CLIENTS = "CLIENTS";
    /** The listener of replication and of this process's own requests, which no fault hits. */
    static final String NODES = "NODES";

    private static final int CONTROLLER = 101;
    private static final int MOST_BROKERS = 20;
    /** Below the ports of outgoing connections, so that none is taken while its broker is down. */
    private static final int FIRST_PORT = 29_200;

    private static final int PORTS = 3_500;
    private static final String HOST = "127.0.0.1";
    private static final Pattern FIXED = Pattern.compile(
            "(node|broker)\\.id|process\\.roles|.*log\\.dirs?|.*listeners|inter\\.broker\\..*|listener\\.security\\..*|controller\\..*|health\\..*");

    private final Path folder;
    private final int brokers;
    private final String clusterId = Uuids.random();
    private final Map<String, String> settings = new HashMap<>();
    /** Other test processes see from the UDP port that the TCP port with the same number is spoken for. */
    private final Map<String, DatagramSocket> ports = new HashMap<>();

    Layout(Path folder, int brokers, List<String> given) {
        if (brokers < 1 || brokers > MOST_BROKERS) {
            throw new IllegalArgumentException("brokers must be from 1 to " + MOST_BROKERS + ", not " + brokers);
        }
        this.folder = folder;
        this.brokers = brokers;
        for (String key : List.of(
                "default.replication.factor",
                "offsets.topic.replication.factor",
                "transaction.state.log.replication.factor")) {
            settings.put(key, String.valueOf(Math.min(3, brokers)));
        }
        for (String key : List.of("min.insync.replicas", "transaction.state.log.min.isr")) {
            settings.put(key, brokers < 3 ? "1" : "2");
        }
        // These save time. Leaders stay where a test has put them.
        settings.putAll(Map.of(
                "offsets.topic.num.partitions",
                "3",
                "transaction.state.log.num.partitions",
                "3",
                "group.initial.rebalance.delay.ms",
                "0",
                "broker.warm.up.max.ms",
                "0",
                "log.durability",
                "replicated",
                "num.network.threads",
                "1",
                "auto.leader.rebalance.enable",
                "false",
                "health.port",
                "-1",
                "console.port",
                "-1"));
        pairs(given).forEach((key, value) -> {
            if (FIXED.matcher(key).matches() || !KnownKeys.contains(key)) {
                throw new IllegalArgumentException(
                        "settings: " + key + " is unknown, or is set by the test's cluster itself");
            }
            settings.put(key, value);
        });
    }

    static Map<String, String> pairs(List<String> texts) {
        Map<String, String> pairs = new TreeMap<>();
        for (String text : texts) {
            String[] parts = text.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("expected KEY=VALUE, not '" + text + "'");
            }
            pairs.put(parts[0].strip(), parts[1].strip());
        }
        return pairs;
    }

    List<Integer> brokers() {
        return IntStream.rangeClosed(1, brokers).boxed().toList();
    }

    boolean hasBrokersFor(String replicationFactor) {
        return Integer.parseInt(settings.get(replicationFactor)) <= brokers;
    }

    String bootstrap(String listener) {
        return brokers().stream().map(id -> address(listener, id)).collect(Collectors.joining(","));
    }

    ControllerConfig controller() {
        return ControllerConfig.from(node(CONTROLLER, Map.of("process.roles", "controller")));
    }

    BrokerConfig broker(int id) {
        return BrokerConfig.from(node(
                id,
                Map.of(
                        "process.roles",
                        "broker",
                        "listeners",
                        CLIENTS + "://" + address(CLIENTS, id) + "," + NODES + "://" + address(NODES, id),
                        "listener.security.protocol.map",
                        CLIENTS + ":PLAINTEXT," + NODES + ":PLAINTEXT",
                        "inter.broker.listener.name",
                        NODES)));
    }

    /** Formats the node's directory at the first call. */
    private ConfigReader node(int id, Map<String, String> own) {
        Path directory = folder.resolve("node-" + id);
        NodeDirectory.format(directory, clusterId, id, true);
        Map<String, String> values = new HashMap<>(settings);
        values.putAll(own);
        values.putAll(Map.of(
                "node.id",
                String.valueOf(id),
                "log.dirs",
                directory.toString(),
                "controller.quorum.voters",
                CONTROLLER + "@" + address(NODES, CONTROLLER)));
        return new ConfigReader("the settings of @Tidemark", values);
    }

    synchronized String address(String listener, int node) {
        return HOST + ":"
                + ports.computeIfAbsent(listener + node, absent -> reserve()).getLocalPort();
    }

    private static DatagramSocket reserve() {
        int first = ThreadLocalRandom.current().nextInt(PORTS);
        for (int i = 0; i < PORTS; i++) {
            InetSocketAddress address = new InetSocketAddress(HOST, FIRST_PORT + (first + i) % PORTS);
            DatagramSocket mark = null;
            try (ServerSocket probe = new ServerSocket()) {
                mark = new DatagramSocket(address);
                probe.bind(address);
                return mark;
            } catch (IOException taken) {
                if (mark != null) {
                    mark.close();
                }
            }
        }
        throw new IllegalArgumentException("no port from " + FIRST_PORT + " on is free");
    }

    @Override
    public synchronized void close() {
        ports.values().forEach(DatagramSocket::close);
        delete(folder);
    }

    static void delete(Path folder) {
        try {
            Utils.delete(folder.toFile());
        } catch (IOException e) {
            System.err.println("cannot remove " + folder + ": " + e);
        }
    }
}
