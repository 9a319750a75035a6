package io.tidemark.server;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.ClusterFeatures;
import io.tidemark.broker.api.OwnHandlers;
import io.tidemark.broker.api.admin.AuditedCommands;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.controllers.link.LinkSettings;
import io.tidemark.broker.controllers.link.MetadataListener.IndexedEntry;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.disks.drive.HangingLoops;
import io.tidemark.broker.health.rights.UseSurvey;
import io.tidemark.broker.health.watch.Watches;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.LoopThreads;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.disk.NativeLibraries;
import io.tidemark.common.schema.SchemaRegistry;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.console.cluster.Backend;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.DiskReserve;
import io.tidemark.node.LibraryLimits;
import io.tidemark.node.MonoClock;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.check.ProcessFacts;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one broker as a list of {@link Part}s: recovers its logs, opens its listeners, registers with the controllers,
 * and follows the metadata from its registration on. The broker is ready once it is unfenced.
 *
 * <p>Parts start and receive images in the order of the list, and close in the reverse order. A new part goes after
 * those that it uses, and before {@link InService}. The order has these exceptions:
 *
 * <ul>
 *   <li>The authorizer, policies and certificates are loaded first, so that a wrong setting shows before a long recovery.
 *   <li>An abrupt stop closes the health port first, and the link to the controllers before the network.
 *   <li>An orderly stop ends the threads even if an earlier step has failed.
 * </ul>
 */
public final class Broker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    private final Parts parts = new Parts();
    private final BrokerHealth health;
    private final BrokerThreads threads;
    private final Storage storage;
    private final QuorumWiring quorum;
    private final ClockWiring clocks;
    private final LoopWiring loops;
    private final NetworkWiring network;
    private final ConsoleWiring console;
    private final List<Endpoint> endpoints;
    private volatile long brokerEpoch = -1;
    private volatile boolean stopping;
    /** A heartbeat during an abrupt stop would ask for a controlled shutdown. */
    private volatile boolean killed;

    /**
     * Recovers the logs and opens the listeners; {@link #start} does the rest.
     *
     * @param node one of the data directories, open; the caller closes it after this broker
     * @param fatal receives the reason when this broker cannot continue, and ends the process
     */
    public Broker(BrokerConfig config, NodeDirectory node, QuorumRpc rpc, Consumer<String> fatal)
            throws IOException, InterruptedException {
        this(config, node, rpc, fatal, BrokerHealth.open(config));
    }

    Broker(BrokerConfig config, NodeDirectory node, QuorumRpc rpc, Consumer<String> fatal, BrokerHealth health)
            throws IOException, InterruptedException {
        this(config, node, rpc, fatal, health, Interference.NONE);
    }

    Broker(
            BrokerConfig config,
            NodeDirectory node,
            QuorumRpc rpc,
            Consumer<String> fatal,
            BrokerHealth health,
            Interference interference)
            throws IOException, InterruptedException {
        LibraryLimits.setForLoops(config.network().loops());
        NativeLibraries.load();
        this.health = health;
        ClusterClock clock = new ClusterClock(
                config.nodeId(), ProcessFacts.thisMachine(), System::currentTimeMillis, MonoClock.SYSTEM);
        BrokerContext broker =
                new BrokerContext(config, node, clock, () -> brokerEpoch, this::image, () -> stopping, fatal);
        AccessWiring access = new AccessWiring(broker);
        PolicyWiring policies = new PolicyWiring(broker);
        Optional<NodeIdentity> identity = NodeIdentity.ofNode(config.security(), config.nodeId(), config.roles());
        identity.ifPresent(health::callsControllersAs);
        SecuredListeners secured = new SecuredListeners(
                config.listeners(),
                config.security(),
                identity.map(NodeIdentity::certificates),
                broker.image(),
                ListenerSecurity.Deadlines.USUAL,
                access.audit());
        health.watches(secured);
        LinkSettings link = BrokerSettings.link(config, node.clusterId(), rpc, identity);
        this.threads = new BrokerThreads("broker-" + broker.id() + "-");
        this.storage = parts.add(new Storage(broker, threads, health.recovery(), health.machine()));
        Jobs jobs = new Jobs(broker, threads, storage::threadsOf);
        // Tasks that are still running need the index, which the storage closes.
        parts.add(Part.onClose(threads::stop));
        this.quorum = parts.add(new QuorumWiring(broker, link, storage, threads, new AsMember()));
        this.clocks = parts.add(new ClockWiring(broker, storage.drives().all(), quorum.link()));
        parts.add(Part.onClose(secured::close));
        parts.add(access);
        parts.add(policies);
        this.network = parts.add(new NetworkWiring(broker, secured, access, storage.descriptors()));
        QuotaWiring quotas = parts.add(new QuotaWiring(broker, network, access));
        this.loops = parts.add(new LoopWiring(broker, storage, threads, quorum));
        Partitions partitions = loops.partitions();
        parts.add(Part.onOrderlyClose(network.server()::unbind));
        parts.add(Part.onOrderlyClose(health::close));
        Heartbeats heartbeats = parts.add(new Heartbeats(
                broker,
                quorum,
                loops.hosts(),
                health,
                storage.worthWarmingUp(),
                () -> killed || interference.silent()));
        HangingLoops hangs = new HangingLoops(storage.drives(), partitions, hanging -> {
            heartbeats.hanging(hanging);
            network.server().turnClientsAway(hanging);
        });
        storage.afterWatch(hangs::look);
        DiskWiring disks = parts.add(new DiskWiring(broker, storage, threads, quorum, partitions));
        Upkeep upkeep = parts.add(new Upkeep(broker, threads, jobs, storage, loops));
        QuorumPort policed = policies.before(quorum.link(), loops.publisher());
        CoordinatorWiring coordinators =
                parts.add(new CoordinatorWiring(broker, loops, quorum.link(), policed, network, access));
        parts.add(new HeapWiring(broker, partitions.producers().heap(), coordinators, quorum.link()));
        ConnectionLimits limits = parts.add(new ConnectionLimits(broker, threads.blocking(), network.server()::limits));
        parts.add(new AdminWiring(broker, threads, quorum.link(), policed, loops, coordinators, disks));
        parts.add(new HoldWiring(broker, partitions, coordinators.groups(), network, upkeep));
        parts.add(new BalanceWiring(broker, quorum.link(), partitions));
        parts.add(new ApplyWiring(
                broker, access, new UseSurvey(network.relay("rights", partitions), threads.blocking())));
        parts.add(new RackWiring(broker, loops.distances()));
        parts.add(new CutWiring(broker, quorum.link(), loops, coordinators, network));
        MirrorWiring mirrors = parts.add(new MirrorWiring(broker, partitions, network));
        parts.add(new DriverWiring(
                broker, new AuditedCommands(policed, access.audit()), loops, coordinators, network, mirrors));
        Optional<TierWiring> tier =
                config.tier().url().map(url -> parts.add(new TierWiring(broker, url, partitions, quorum.link())));
        parts.add(new TierReports(broker, partitions, network, tier));
        parts.add(new TelemetryWiring(broker));
        parts.add(new CheckWiring(broker));
        LatencyWiring latency = parts.add(new LatencyWiring(broker, network, partitions));
        FigureWiring figures = parts.add(new FigureWiring(broker, partitions, coordinators, network));
        parts.add(
                new ChartWiring(broker, storage.drives().all(), network.relay("charts", partitions), figures::measure));
        parts.add(new PageWiring(
                broker, partitions, coordinators.watch(), coordinators.shares().watch(), latency));
        this.console = parts.add(new ConsoleWiring(
                broker,
                secured,
                limits::allows,
                () -> new Backend(
                        broker.id(),
                        broker.image(),
                        health.departures(),
                        access.authorization(),
                        access.audit(),
                        network.relay("console-users", partitions),
                        network.relay("console", partitions),
                        quorum.link(),
                        link,
                        SchemaRegistry.of(config.schemaRegistry(), Backend.REGISTRY_PATIENCE))));
        parts.add(new InService(
                broker,
                threads,
                quorum,
                partitions,
                heartbeats,
                health.machine(),
                network.server().times().process()));

        loops.join(network);
        ApiDispatcher.Builder apis = new ApiDispatcher.Builder(broker.image(), node.clusterId(), broker.id())
                .features(new ClusterFeatures(
                        config.transactions().version(),
                        coordinators.shares().context().settings().version()));
        OwnHandlers resources = new OwnHandlers();
        parts.register(new Registry(apis, resources, health, jobs, network.reception()));
        Watches watches = new Watches(broker.id(), broker.image());
        resources.register(OwnResource.WATCH, watches);
        this.endpoints = network.bind(quotas.around(watches.around(interference.around(apis.build()))));
    }

    private final class AsMember implements QuorumWiring.Member {
        @Override
        public List<Endpoint> endpoints() {
            return Stream.concat(endpoints.stream(), health.endpoint(endpoints.get(0)).stream())
                    .toList();
        }

        @Override
        public void reachedControllers() {
            clocks.compare().join();
        }

        @Override
        public void registered(long epoch) {
            brokerEpoch = epoch;
        }

        @Override
        public void received(List<IndexedEntry> entries) {
            health.received(entries);
        }

        @Override
        public void publish(ClusterImage image, Removal unknownTopics) {
            parts.onImage(image, unknownTopics);
        }
    }

    /**
     * Registers this broker, and returns once it is unfenced. Throws IOException if the controllers refuse it
     * permanently; the caller then closes it.
     */
    public void start() throws IOException, InterruptedException {
        parts.start();
    }

    /** Keeps room for the next start on each disk; see {@link DiskReserve}. */
    void keepReserves() {
        storage.drives().all().forEach(DataDrive::keepReserve);
    }

    /** Returns the endpoints that this broker advertises to clients. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Returns the port of the health server, -1 if there is none. */
    int healthPort() {
        return health.port();
    }

    /** Returns the address of the web console; null if there is none. */
    String console() {
        return console.address();
    }

    QuorumLink controllers() {
        return quorum.link();
    }

    /** For tests that make a partition fail. */
    LoopThreads threads() {
        return network.server().threads();
    }

    Partitions partitions() {
        return loops.partitions();
    }

    /** Returns the metadata that this broker acts on. */
    public ClusterImage image() {
        return loops.publisher().image();
    }

    /** Like {@link #close(IntConsumer)}, without reporting progress. */
    public void close() {
        close(left -> {});
    }

    /**
     * Shuts down in order: moves leaders to other brokers, closes the logs, and writes the clean shutdown marker last
     * (R7.4). Gives up waiting for logs when no further log is closed.
     *
     * @param left receives the number of partitions that this broker still leads, then the number of open logs; called
     *     on this thread
     */
    public void close(IntConsumer left) {
        Shutdown shutdown = new Shutdown(brokerEpoch >= 0, left);
        stopping = true;
        health.stops();
        try {
            parts.closeInOrder(shutdown);
        } catch (IOException e) {
            LOG.error("the shutdown failed: the next start recovers the logs", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.stop();
        }
    }

    /**
     * Stops without notifying anyone and without closing a log: as close to a killed process as a live one can get.
     */
    void closeAbruptly() {
        killed = true;
        stopping = true;
        health.close();
        parts.closeAbruptly();
    }
}
