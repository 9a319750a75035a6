package io.tidemark.quorum.app;

import io.tidemark.config.ControllerConfig;
import io.tidemark.config.LeadershipConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.NodeRole;
import io.tidemark.config.OpenPorts;
import io.tidemark.config.ProtectionConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.node.ClusterProtections;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.FindingKind;
import io.tidemark.node.Founders;
import io.tidemark.node.HealthServer;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.OtherClusterException;
import io.tidemark.node.PortClaim;
import io.tidemark.node.SecuredMark;
import io.tidemark.node.check.CheckPages;
import io.tidemark.quorum.core.BalanceSchedule;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.inspect.StoredState;
import io.tidemark.quorum.ratis.CoreDecisions;
import io.tidemark.quorum.ratis.DecisionMaker;
import io.tidemark.quorum.ratis.FatalHandler;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.QuorumSettings;
import io.tidemark.quorum.ratis.RepairingServer;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a controller as configured, in a process of its own or in another node's. */
public final class ControllerNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerNode.class);

    private final RepairingServer server;
    /** Null if there is no health port, or if it belongs to another node. */
    private final HealthServer ownHealth;

    private final Optional<NodeIdentity> identity;

    private ControllerNode(RepairingServer server, HealthServer ownHealth, Optional<NodeIdentity> identity) {
        this.server = server;
        this.identity = identity;
        this.ownHealth = ownHealth;
    }

    /**
     * Starts a controller in a directory that the caller has opened, and closes later. When this returns, the
     * controller listens and can vote; whether there is an active controller depends on the others.
     *
     * @param fatal called when the controller can no longer take part
     * @throws IOException if it cannot listen, or its log cannot be read
     */
    public static ControllerNode start(ControllerConfig config, NodeDirectory directory, FatalHandler fatal)
            throws IOException {
        HealthServer health = HealthServer.start(config.health(), "controller-" + config.nodeId());
        try {
            ControllerNode node = start(config, directory, fatal, health, true);
            if (health != null) {
                // A broker's port already names the volumes of its node.
                health.findings()
                        .warnings(
                                FindingKind.DISK_FILLING,
                                () -> DiskSpace.warning(directory.path()).stream()
                                        .toList());
                health.add(NodeFacts.PATH, query -> ControllerHealth.facts(directory.path()));
                health.ready(new RepairHealth(node.server, directory.path())::readiness);
                CheckPages.add(health, new NodeConfig(Optional.of(config), Optional.empty()), node.server::image);
            }
            return node;
        } catch (IOException | RuntimeException e) {
            if (health != null) {
                health.close();
            }
            throw e;
        }
    }

    /**
     * Starts a controller in a process whose health port belongs to another node. That port gets the controller's
     * metrics, problems and warnings. Otherwise the same as {@link #start(ControllerConfig, NodeDirectory, FatalHandler)}.
     *
     * @param health null if there is none
     */
    public static ControllerNode start(
            ControllerConfig config, NodeDirectory directory, FatalHandler fatal, HealthServer health)
            throws IOException {
        return start(config, directory, fatal, health, false);
    }

    private static ControllerNode start(
            ControllerConfig config, NodeDirectory directory, FatalHandler fatal, HealthServer health, boolean owned)
            throws IOException {
        warn(OpenPorts.warning(config, owned), health);
        directory.restrict(config.security());
        requireProtections(config.protections(), directory.path());
        Optional<NodeIdentity> identity = NodeIdentity.ofNode(config.security(), config.nodeId(), config.roles());
        try {
            PortClaim.make(config.bindHost(), config.self().port());
            if (!config.roles().contains(NodeRole.BROKER)) {
                // The note of a node with both roles has the broker's listeners too.
                SecuredMark.keep(directory.path(), config.protections().has());
            }
            RepairingServer server = serve(config, directory, identity, fatal);
            if (health != null) {
                RepairHealth told = new RepairHealth(server, directory.path());
                health.add(told::collect);
                health.findings().problems(told::problems);
                health.findings().warnings(told::warnings);
                health.findings().unlisted(told::ofMetadata);
                if (owned) {
                    // A broker in this process warns of their clock.
                    health.findings().warnings(FindingKind.CLOCK_WRONG, told::clockWarnings);
                }
                identity.ifPresent(own -> health.report(own.certificates()));
            }
            return new ControllerNode(server, owned ? health : null, identity);
        } catch (IOException | RuntimeException e) {
            identity.ifPresent(NodeIdentity::close);
            throw e;
        }
    }

    /** Throws DirectoryException if the controller would be more open than it was (U4.14). */
    private static void requireProtections(ProtectionConfig node, Path directory) throws IOException {
        if (!SecuredMark.require(directory, node) && !node.has().controllers()) {
            Optional<String> refusal =
                    StoredState.in(directory).flatMap(image -> ClusterProtections.ofController(image, node));
            if (refusal.isPresent()) {
                throw new DirectoryException(directory + ": " + refusal.get());
            }
        }
    }

    private static void warn(Optional<String> openPorts, HealthServer health) {
        openPorts.ifPresent(LOG::warn);
        if (health != null) {
            health.findings()
                    .warnings(FindingKind.PORT_OPEN, () -> openPorts.stream().toList());
        }
    }

    private static RepairingServer serve(
            ControllerConfig config, NodeDirectory directory, Optional<NodeIdentity> identity, FatalHandler fatal)
            throws IOException {
        LeadershipConfig leadership = config.leadership();
        ControllerSettings rules = new ControllerSettings(
                directory.clusterId(),
                config.topicDefaults().partitions(),
                config.topicDefaults().replicationFactor(),
                config.maxPartitionsPerRequest(),
                config.topicDeletion(),
                leadership.isolationFailover(),
                new ControllerSettings.File(
                        config.nodeId(), NodeHeap.withOwn(config.clusterValues().byKey())));
        Supplier<DecisionMaker> decisions = () -> new CoreDecisions(
                rules,
                config.session().sessionTimeoutMs(),
                config.session().heartbeatIntervalMs(),
                new BalanceSchedule(
                        leadership.autoRebalance() ? leadership.imbalanceCheckIntervalMs() : 0,
                        leadership.uncleanIntervalMs()));
        return RepairingServer.start(settings(config, directory, identity), decisions, fatal);
    }

    private static QuorumSettings settings(
            ControllerConfig config, NodeDirectory directory, Optional<NodeIdentity> identity) {
        return new QuorumSettings(
                config.nodeId(),
                voters(config, directory.path()),
                config.bindHost(),
                directory.clusterId(),
                directory.path(),
                config.rpc(),
                config.electionTimeoutMinMs(),
                config.electionTimeoutMaxMs(),
                config.snapshots().maxIntervalMs(),
                config.snapshots().maxLogBytes(),
                QuorumSettings.SEGMENT_BYTES,
                config.snapshots().keptEntries(),
                QuorumSettings.NO_OP_INTERVAL_MS,
                config.history(),
                new QuorumSettings.Security(identity, config.listenerProtocols()),
                // The registration of its broker tells the rack of a node with both roles.
                config.roles().contains(NodeRole.BROKER) ? "" : config.rack());
    }

    /**
     * Returns the members that the file names, else those that the directory was formatted with. For a controller that
     * joins a quorum or has joined it, the addresses in the file are enough.
     */
    private static List<QuorumVoter> voters(ControllerConfig config, Path directory) {
        if (config.quorumNamed()) {
            return config.voters();
        }
        List<QuorumVoter> founders = Founders.read(directory);
        if (founders.isEmpty() && QuorumServer.foundsQuorum(directory)) {
            throw new DirectoryException(directory + " was formatted without the first members of the quorum, and"
                    + " controller.quorum.voters is not set: set it, or format an empty directory with --standalone or"
                    + " --initial-controllers");
        }
        List<QuorumVoter> voters = new ArrayList<>(config.voters());
        founders.stream().filter(founder -> founder.id() != config.nodeId()).forEach(voters::add);
        // Later the addresses without an id lead to members that have moved.
        if (QuorumServer.foundsQuorum(directory)) {
            voters.removeIf(voter -> !voter.named());
        }
        return voters;
    }

    /** Returns the health port, -1 if the controller has none of its own. */
    int healthPort() {
        return ownHealth == null ? -1 : ownHealth.port();
    }

    /** For fault tests. */
    RepairingServer server() {
        return server;
    }

    /** The image up to the last entry that this controller has applied. */
    public ClusterImage image() {
        return server.image();
    }

    /** True if this is the active controller. */
    public boolean leads() {
        return server.current().filter(QuorumServer::leads).isPresent();
    }

    /** True if this node is the active controller or follows one. */
    public boolean takesPart() {
        return server.current().filter(one -> one.leads() || one.follows()).isPresent();
    }

    /** {@link QuorumServer#requireSameCluster}. */
    void requireSameCluster() throws OtherClusterException {
        Optional<QuorumServer> current = server.current();
        if (current.isPresent()) {
            current.get().requireSameCluster();
        }
    }

    /** Hands the leadership over if this is the active controller, and stops. Takes a few seconds at most. */
    @Override
    public void close() throws IOException {
        if (ownHealth != null) {
            ownHealth.close();
        }
        server.close();
        identity.ifPresent(NodeIdentity::close);
    }
}
