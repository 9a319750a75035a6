package io.tidemark.node.check;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.HostPort;
import io.tidemark.config.Listener;
import io.tidemark.config.Listeners;
import io.tidemark.config.LogConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.node.Versions;
import io.tidemark.tls.Certificates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The facts about a node and its machine that can be read without any load.
 *
 * @param standIn true if the node is stopped, and a process with its settings answers in its place
 * @param broker null if the node is no broker; {@code controller} likewise
 */
public record NodeProfile(
        int id,
        boolean standIn,
        String version,
        ProcessFacts process,
        List<Volume> disks,
        List<Certificate> certificates,
        Broker broker,
        Controller controller)
        implements Json.Output {
    /** @param problem the reason why the certificate cannot be used; empty if it can */
    public record Certificate(String listener, long expiresMs, String problem) implements Json.Output {}

    /**
     * The addresses and settings of a broker that the check needs. Addresses have the form {@code HOST:PORT}.
     *
     * @param address that of the listener for other nodes
     * @param clientAddresses the advertised addresses for clients, by listener
     * @param internalFactors the replicas of each internal topic whose key the file sets
     * @param store the location of the cold tier; empty if there is none
     */
    public record Broker(
            String address,
            Map<String, String> clientAddresses,
            long slowReplicaMs,
            boolean syncsBeforeAck,
            long retentionMs,
            long retentionBytes,
            Map<String, Integer> internalFactors,
            String store)
            implements Json.Output {}

    /** The address and the settings of a controller that the check needs. */
    public record Controller(String address, long electionTimeoutMs, long sessionMs, int replicationFactor, int minIsr)
            implements Json.Output {}

    /** Blocks for as long as a disk hangs. */
    public static NodeProfile read(NodeConfig node, boolean standIn) {
        List<Volume> disks = new ArrayList<>();
        node.controller().ifPresent(own -> disks.add(Volume.of(own.directory(), true)));
        node.broker().ifPresent(own -> own.disks().directories().forEach(path -> disks.add(Volume.of(path, false))));
        return new NodeProfile(
                node.nodeId(),
                standIn,
                Versions.OWN,
                ProcessFacts.read(),
                disks,
                certificates(node),
                node.broker().map(NodeProfile::broker).orElse(null),
                node.controller().map(NodeProfile::controller).orElse(null));
    }

    private static Broker broker(BrokerConfig config) {
        Listeners listeners = config.listeners();
        Map<String, String> forClients = new TreeMap<>();
        listeners.advertised().forEach(listener -> forClients.put(listener.name(), address(listener)));
        String forNodes = forClients.get(listeners.interBrokerName());
        if (forClients.size() > 1) {
            forClients.remove(listeners.interBrokerName());
        }
        Map<String, Integer> factors = new TreeMap<>();
        Map<String, String> given = config.shown().given();
        DefaultReplicas.KEYS_OF_INTERNAL.forEach((topic, key) -> {
            if (given.containsKey(key)) {
                factors.put(topic, Integer.valueOf(given.get(key)));
            }
        });
        LogConfig log = config.log();
        return new Broker(
                forNodes,
                forClients,
                config.replication().slowTimeMinMs(),
                log.durability() == LogConfig.Durability.FSYNC,
                log.retentionMs(),
                log.retentionBytes(),
                factors,
                config.tier().url().orElse(""));
    }

    private static String address(Listener listener) {
        return new HostPort(listener.host(), listener.port()).toString();
    }

    private static Controller controller(ControllerConfig config) {
        return new Controller(
                config.self().address(),
                config.electionTimeoutMinMs(),
                config.session().sessionTimeoutMs(),
                config.topicDefaults().replicationFactor(),
                config.topicDefaults().minInsyncReplicas());
    }

    /** Reads the files as they are now, which the node would use after a restart. */
    private static List<Certificate> certificates(NodeConfig node) {
        Set<String> listeners = new TreeSet<>();
        node.security().quorumListener().ifPresent(listeners::add);
        node.broker().stream()
                .flatMap(broker -> broker.listeners().bound().stream())
                .filter(listener -> listener.protocol().encrypted())
                .forEach(listener -> listeners.add(listener.name()));
        List<Certificate> found = new ArrayList<>();
        for (String listener : listeners) {
            try (Certificates files =
                    Certificates.open(listener, node.security().ofListener(listener))) {
                if (files.own() != null) {
                    found.add(new Certificate(listener, files.expires().toEpochMilli(), ""));
                }
            } catch (ConfigException e) {
                found.add(new Certificate(listener, 0, String.join("; ", e.problems())));
            }
        }
        return found;
    }
}
