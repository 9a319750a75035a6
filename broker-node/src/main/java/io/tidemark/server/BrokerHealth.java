package io.tidemark.server;

import io.tidemark.broker.controllers.link.MetadataListener.IndexedEntry;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.health.LagTrend;
import io.tidemark.broker.health.MetadataWatch;
import io.tidemark.broker.health.RecoveryProgress;
import io.tidemark.broker.health.Rejoining;
import io.tidemark.broker.health.ServerMetrics;
import io.tidemark.broker.health.SessionWatch;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.Loopback;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.NodeRole;
import io.tidemark.config.OpenPorts;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFindings;
import io.tidemark.node.HealthServer;
import io.tidemark.node.MetricSource;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Page;
import io.tidemark.node.Readiness;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the state of a broker on the health port of its process: recovering, registering, catching up, fenced, ready,
 * stopping. A broker is ready if it is unfenced according to the controllers and to its own metadata, and if that
 * metadata keeps up with the active controller's. It stays ready while no controller answers, because it keeps serving
 * the partitions that it leads.
 */
final class BrokerHealth {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerHealth.class);
    /** A broker that follows the metadata receives each entry within this time, whatever the load. */
    private static final long BEHIND_MS = 10_000;

    private final BrokerConfig config;
    /** Has the settings of the controller too, if one shares this process. */
    private final NodeConfig node;
    /** Null if there is no health port. */
    private final HealthServer server;

    private final boolean owned;
    private final Map<String, Page> pages = new ConcurrentHashMap<>();
    private final RecoveryProgress recovery = new RecoveryProgress();
    private final SessionWatch session;
    private final MetadataWatch metadata = new MetadataWatch();
    private final LagTrend trend;
    private final SlowMachine machine = new SlowMachine(MonoClock.SYSTEM);
    private final Departures departures = new Departures(ZoneId.systemDefault());
    private volatile boolean fencedByController = true;
    private volatile boolean stopping;
    private volatile Supplier<String> state = () -> "recovering";
    private final List<Supplier<List<String>>> loadProblems = new CopyOnWriteArrayList<>();
    private final HealthFindings findings;

    private BrokerHealth(NodeConfig node, HealthServer server, boolean owned) {
        this.node = node;
        this.config = node.broker().orElseThrow();
        this.server = server;
        this.owned = owned;
        this.session = new SessionWatch(config.session().sessionTimeoutMs());
        this.trend = new LagTrend(config.replication().lagTimeMaxMs());
        Optional<String> openPorts = OpenPorts.warning(config);
        openPorts.ifPresent(LOG::warn);
        this.findings = server == null ? new HealthFindings() : server.findings();
        findings.warnings(FindingKind.PORT_OPEN, () -> openPorts.stream().toList());
        if (server != null) {
            server.ready(() -> Readiness.of(false, "recovering", recovery.facts()));
            server.add(new ServerMetrics(() -> state.get()));
        }
    }

    /** Starts a health server for this broker. Throws IOException if its port is in use. */
    static BrokerHealth open(BrokerConfig config) throws IOException {
        return new BrokerHealth(
                NodeConfig.of(config), HealthServer.start(config.health(), "broker-" + config.nodeId()), true);
    }

    /** Uses the health server of the process, which is null if there is none. */
    static BrokerHealth on(NodeConfig node, HealthServer server) {
        return new BrokerHealth(node, server, false);
    }

    /** Passes the health server and the settings of the whole node to {@code use}, unless there is no health port. */
    void withServer(BiConsumer<HealthServer, NodeConfig> use) {
        if (server != null) {
            use.accept(server, node);
        }
    }

    /** Adds metrics, unless there is no health port. */
    void add(MetricSource source) {
        if (server != null) {
            server.add(source);
        }
    }

    /** Returns the text of a page that was added, also without a health port. */
    String text(String path) {
        return pages.get(path).answer(Map.of()).body();
    }

    /** Adds a page or replaces it. */
    void add(String path, Page page) {
        pages.put(path, page);
        if (server != null) {
            server.add(path, page);
        }
    }

    /** The sources of problems and warnings. The console shows them also if there is no health port. */
    HealthFindings findings() {
        return findings;
    }

    /** Reports on the certificate for the controllers' port, unless a controller in this process does. */
    void callsControllersAs(NodeIdentity identity) {
        if (server != null && !config.roles().contains(NodeRole.CONTROLLER)) {
            server.report(identity.certificates());
        }
    }

    /** Reports the certificates and the logins of the listeners. */
    void watches(SecuredListeners listeners) {
        if (server != null) {
            server.add(listeners);
        }
        findings.warnings(listeners::warnings);
    }

    /**
     * Reports the coordinators that fail to load, one line each. The broker stays ready, as with a partition that is
     * out of service: it serves all others.
     */
    void watchesLoads(Supplier<List<String>> problems) {
        loadProblems.add(problems);
        findings.problems(FindingKind.COORDINATOR_FAILS, problems);
    }

    SlowMachine machine() {
        return machine;
    }

    RecoveryProgress recovery() {
        return recovery;
    }

    SessionWatch session() {
        return session;
    }

    Departures departures() {
        return departures;
    }

    /** Ends the state "recovering". Called once the logs are open, before the first client connects. */
    void serves(BrokerContext broker, LeaderLease lease) {
        if (server == null) {
            return;
        }
        Supplier<ClusterImage> image = broker.image();
        state = () -> state(
                image.get(),
                broker.epoch().getAsLong(),
                metadata.behindMs(image.get().index(), MonoClock.SYSTEM.now().ms()));
        Rejoining rejoining = new Rejoining(config.nodeId());
        server.awaitsReplicas(() -> rejoining.missingIn(image.get()));
        server.ready(() -> readiness(image.get(), broker.epoch().getAsLong(), lease, MonoClock.SYSTEM.now()));
    }

    Readiness readiness(ClusterImage image, long brokerEpoch, LeaderLease lease, MonoTime now) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("broker", config.nodeId());
        facts.put("brokerEpoch", brokerEpoch);
        facts.put("metadataIndex", image.index());
        long behindMs = metadata.behindMs(image.index(), now.ms());
        facts.put("metadataBehindMs", behindMs);
        facts.put("silentMs", session.silentMs(now.ms()));
        facts.put("leaseRuns", lease.runs(now));
        int failed = loadProblems.stream().mapToInt(lines -> lines.get().size()).sum();
        if (failed > 0) {
            facts.put("failedCoordinators", failed);
        }
        String state = state(image, brokerEpoch, behindMs);
        return Readiness.of(state.equals("ready"), state, facts);
    }

    private String state(ClusterImage image, long brokerEpoch, long behindMs) {
        if (stopping) {
            return "stopping";
        } else if (brokerEpoch < 0) {
            return "registering";
        } else if (image.index() < brokerEpoch || behindMs > BEHIND_MS) {
            return "catching up";
        }
        BrokerState self = image.broker(config.nodeId());
        boolean unfenced = self != null && self.epoch() == brokerEpoch && !self.fenced() && !fencedByController;
        return unfenced ? "ready" : "fenced";
    }

    /**
     * Called when the active controller has answered a heartbeat.
     *
     * @param sent when the heartbeat was sent
     * @param index last metadata entry that this broker has applied
     */
    void heartbeatAnswered(QuorumQuery.HeartbeatAnswer answer, MonoTime sent, long index) {
        fencedByController = answer.fenced();
        metadata.told(answer.metadataIndex(), index, sent.ms());
        session.answered(sent.ms());
    }

    /** Called with the metadata entries that this broker receives; null if it received an image in their place. */
    void received(List<IndexedEntry> entries) {
        if (entries == null) {
            departures.clear();
        } else {
            entries.forEach(indexed -> departures.observe(indexed.entry()));
        }
    }

    /** How far followers lag behind the partitions that this broker leads. */
    LagTrend trend() {
        return trend;
    }

    void stops() {
        stopping = true;
        if (server != null) {
            server.nodeStops();
        }
    }

    /** Returns the port of the health server, -1 if there is none. */
    int port() {
        return server == null ? -1 : server.port();
    }

    /** Returns the health port as other machines reach it, which use that listener; empty if there is none. */
    Optional<Endpoint> endpoint(Endpoint interBroker) {
        String host = config.health().host();
        boolean everywhere = Set.of("", "0.0.0.0", "::").contains(host);
        // At a loopback address, a tool on another machine would reach its own broker.
        return server == null || (Loopback.is(host) && !Loopback.is(interBroker.host()))
                ? Optional.empty()
                : Optional.of(new Endpoint(Endpoint.HEALTH, everywhere ? interBroker.host() : host, port()));
    }

    void close() {
        stops();
        if (owned && server != null) {
            server.close();
        }
    }
}
