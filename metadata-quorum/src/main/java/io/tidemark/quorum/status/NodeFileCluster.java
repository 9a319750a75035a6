package io.tidemark.quorum.status;

import io.tidemark.config.NodeConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.node.AnyDirectory;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the controllers, brokers and health ports of a cluster from the properties file of one node, for the
 * commands that take {@code --node-file}. The constructor blocks while it asks the controllers that the file names.
 */
public final class NodeFileCluster {
    private final NodeConfig node;
    private final String clusterId;
    private final List<QuorumVoter> controllers;
    private final Collection<BrokerState> brokers;

    public NodeFileCluster(NodeConfig node) throws IOException, InterruptedException {
        this.node = node;
        Path directory = node.directories().get(0);
        this.clusterId = AnyDirectory.identity(node)
                .orElseThrow(() ->
                        new IOException(directory + " is not formatted, or this user cannot enter it; run the command"
                                + " on the node's machine, as the node's user"))
                .clusterId();
        this.controllers = members();
        this.brokers = StatusProbe.ask(controllers, clusterId, node.rpc()).stream()
                .filter(result -> result.answer() != null)
                .map(result -> result.answer().image())
                .max(Comparator.comparingLong(ClusterImage::index))
                .orElse(ClusterImage.EMPTY)
                .brokers()
                .values();
    }

    /** Asks the quorum for its voters, because the file may be outdated. Falls back on the file if that fails. */
    private List<QuorumVoter> members() throws IOException {
        try (QuorumAdmin quorum = new QuorumAdmin(
                node.voters(), clusterId, node.rpc(), Operator.current().identity(), 0)) {
            return quorum.members().voters().stream()
                    .flatMap(member -> QuorumVoter.parseList(member.id() + "@" + member.address()).stream())
                    .toList();
        } catch (IOException e) {
            List<QuorumVoter> named =
                    node.voters().stream().filter(QuorumVoter::named).toList();
            if (named.isEmpty()) {
                throw e;
            }
            return named;
        }
    }

    public String clusterId() {
        return clusterId;
    }

    public List<QuorumVoter> controllers() {
        return controllers;
    }

    public ResolvedCluster resolved() {
        return ResolvedCluster.of(
                clusterId, node.rpc(), controllers, List.copyOf(healthOfAll().values()));
    }

    public List<Integer> brokerIds() {
        return brokers.stream().map(BrokerState::id).sorted().toList();
    }

    /** Returns the registered health ports, and the node's own one even if no controller has answered. */
    public Map<Integer, QuorumVoter> healthOfBrokers() {
        Map<Integer, QuorumVoter> ports = new TreeMap<>();
        if (node.broker().isPresent()) {
            addOwn(ports);
        }
        for (BrokerState broker : brokers) {
            Endpoint health = broker.endpoint(Endpoint.HEALTH);
            if (health != null) {
                ports.put(broker.id(), new QuorumVoter(broker.id(), health.host(), health.port()));
            }
        }
        return ports;
    }

    /** Controllers register nothing, so only the node's own health port is known among theirs. */
    public Map<Integer, QuorumVoter> healthOfAll() {
        Map<Integer, QuorumVoter> ports = healthOfBrokers();
        addOwn(ports);
        return ports;
    }

    private void addOwn(Map<Integer, QuorumVoter> ports) {
        healthOf(node).ifPresent(own -> ports.putIfAbsent(own.id(), own));
    }

    /** Returns nothing unless the node has a fixed health port. */
    public static Optional<QuorumVoter> healthOf(NodeConfig node) {
        return Optional.of(node.health())
                .filter(health -> health.port() > 0)
                .map(health -> new QuorumVoter(
                        node.nodeId(), health.host().isEmpty() ? "localhost" : health.host(), health.port()));
    }
}
