package io.tidemark.broker.app;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.records.FetchHandler;
import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.controllers.OutOfServiceReports;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.health.CleanerMetrics;
import io.tidemark.broker.health.CoordinatorWatch;
import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.net.ConnectionSettings;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.quota.ClientQuotas;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.disk.NativeLibraries;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.broker.storage.scrub.ReadErrors;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.MonoClock;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one broker: recovers its logs, opens its listeners, registers with the controllers, and follows the metadata
 * from its registration on. The broker is ready once it is unfenced. Its parts are closed in the reverse order of their
 * creation.
 */
public final class Broker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final long CLOSE_LOGS_MS = 20_000;

    private final BrokerConfig config;
    private final NodeDirectory node;
    private final Consumer<String> fatal;
    private final BrokerHealth health;
    private final Optional<Authorization> access;
    private final Storage storage;
    private final DiskRoom room;
    private final KnownMetadata known;
    private final BrokerThreads threads;
    private final QuorumLink link;
    private final LeaderLease lease;
    private final SecuredListeners secured;
    private final NetServer server;
    private final ClientQuotas quotas;
    private final Partitions partitions;
    private final AllHosts hosts;
    private final CleanerThread cleaner;
    private final MetadataPublisher publisher;
    private final Groups groups;
    private final Transactions transactions;
    private final ConnectionLimits limits;
    private final Heartbeats heartbeats;
    private final OutOfServiceReports failures;
    private final HistoryCheck history;
    private final ImageFeed feed;
    private final List<Endpoint> endpoints;
    private volatile long brokerEpoch = -1;
    private volatile boolean stopping;

    /**
     * Recovers the logs and opens the listeners; {@link #start} does the rest.
     *
     * @param node the open data directory; the caller closes it after this broker
     * @param fatal receives the reason when this broker cannot continue, and ends the process
     */
    public Broker(BrokerConfig config, NodeDirectory node, QuorumRpc rpc, Consumer<String> fatal)
            throws IOException, InterruptedException {
        this(config, node, rpc, fatal, BrokerHealth.open(config));
    }

    Broker(BrokerConfig config, NodeDirectory node, QuorumRpc rpc, Consumer<String> fatal, BrokerHealth health)
            throws IOException, InterruptedException {
        NativeLibraries.load();
        this.config = config;
        this.node = node;
        this.fatal = fatal;
        this.health = health;
        this.access = AccessWiring.open(config, node.clusterId());
        node.restrict(config.security());
        Optional<NodeIdentity> identity = NodeIdentity.ofNode(config.security(), config.nodeId(), config.roles());
        identity.ifPresent(health::callsControllersAs);
        this.secured = new SecuredListeners(
                config.listeners(),
                config.security(),
                identity.map(NodeIdentity::certificates),
                this::image,
                ListenerSecurity.Deadlines.USUAL);
        health.watches(secured);
        TopicSettings topicDefaults = BrokerSettings.topicDefaults(config);
        this.storage = Storage.open(node.path(), topicDefaults.log(), health.recovery(), health.machine());
        this.room = new DiskRoom(config.log().reserveBytes());
        this.known = KnownMetadata.read(node.path());
        this.threads = new BrokerThreads(config.nodeId());
        this.link = new QuorumLink(BrokerSettings.link(config, node.clusterId(), rpc, identity));
        this.history = new HistoryCheck(node.path(), known, link, threads.blocking(), () -> stopping, fatal);
        this.feed = new ImageFeed(known, history, link, () -> brokerEpoch, health::received, this::publish, fatal);
        this.failures =
                new OutOfServiceReports(config.nodeId(), () -> brokerEpoch, this::image, link, MonoClock.SYSTEM::now);
        ConnectionSettings connections = BrokerSettings.connections(config);
        this.server = new NetServer(BrokerSettings.net(config), connections, failure -> {
            LOG.error("a network event loop failed", failure);
            fatal.accept("a network event loop failed: " + failure);
        });
        this.quotas = QuotaWiring.open(config, server, health);
        this.lease = LeaderLease.of(
                config.session().sessionTimeoutMs() - config.session().heartbeatIntervalMs());
        ReplicaSettings replicaSettings = BrokerSettings.replicas(config, lease);
        this.partitions =
                LoopWiring.make(config.network().loops(), ports(), storage.logs(), topicDefaults, replicaSettings);
        this.hosts = new AllHosts(partitions);
        this.publisher = new MetadataPublisher(replicaSettings, topicDefaults, partitions);
        this.cleaner = new CleanerThread(config, threads, partitions, room, publisher::image, fatal);
        this.groups = new Groups(
                config.nodeId(),
                new GroupSettings(config.groups()),
                topicDefaults,
                publisher::image,
                partitions,
                link,
                server::newestConnection,
                access.map(Authorization::plugin));
        TransactionContext context = TransactionWiring.context(
                config, () -> brokerEpoch, publisher::image, partitions, link, groups, server, secured.peers());
        this.transactions = new Transactions(context);
        health.watchesLoads(groups::loadProblems);
        health.watchesLoads(transactions::loadProblems);
        this.limits = new ConnectionLimits(
                config.nodeId(), connections, publisher::image, threads.blocking(), server::limits);
        this.heartbeats = new Heartbeats(
                config.nodeId(),
                () -> brokerEpoch,
                publisher::image,
                () -> stopping,
                lease,
                health,
                fatal,
                history::compareSoon);
        LoopWiring.join(
                partitions,
                server,
                publisher::image,
                BrokerSettings.fetchers(config, () -> brokerEpoch),
                BrokerSettings.peers(config, secured.peers()));
        this.endpoints = bind(context);
    }

    private PartitionPorts ports() {
        AlterPartitionSender alter = new AlterPartitionSender(
                config.nodeId(), () -> brokerEpoch, () -> image().level(), link, threads.isrChanges()::execute);
        return new PartitionPorts(
                threads.blocking(),
                threads.flushes(),
                threads.syncs(),
                threads.readers(),
                alter,
                new LogStore(storage.directory(), node.path(), room, this::directoryFailed),
                failures,
                new ReplicationQuotas(),
                new ReadErrors());
    }

    /**
     * R7.23: a failed data directory ends this process. There is no other directory, and no other broker can take over
     * the leadership of partitions that this broker cannot write while it is alive.
     */
    private void directoryFailed(LogName log, IOException problem) {
        if (!stopping) {
            fatal.accept("the data directory " + node.path() + " failed, first noticed in " + log + ": " + problem);
        }
    }

    /** Reserves file descriptors for the files of logs, so that connections cannot use them up. */
    private void keepRoom() {
        server.room(Descriptors.roomForConnections(server.connectionCount()));
    }

    private List<Endpoint> bind(TransactionContext context) throws IOException {
        keepRoom();
        FetchHandler fetches = ServedApis.fetches(config, publisher, partitions);
        health.serves(
                partitions,
                fetches,
                publisher::image,
                () -> brokerEpoch,
                lease,
                failures::keepsRole,
                server::connectionsByListener,
                new DiskPressure(room, partitions),
                new CleanerMetrics(partitions, node.path(), cleaner::msSinceLook, cleaner.scrubber()::bytesRead),
                new CoordinatorWatch(context, transactions));
        ApiDispatcher apis = ServedApis.all(
                config,
                node,
                publisher,
                link,
                groups,
                context,
                transactions,
                partitions,
                fetches,
                access,
                threads.blocking());
        return BoundListeners.bind(
                server, config.listeners(), secured, QuotaWiring.around(apis, quotas, config, access));
    }

    /**
     * Registers this broker, and returns once it is unfenced. Throws IOException if the controllers refuse it
     * permanently.
     */
    public void start() throws IOException, InterruptedException {
        int level = history.requireSame();
        long epoch = BrokerRegistration.register(
                link,
                new QuorumCommand.RegisterBroker(
                                node.clusterId(),
                                config.nodeId(),
                                Uuids.random(),
                                List.of(node.directoryId()),
                                endpoints,
                                config.rack().orElse(""),
                                storage.previousBrokerEpoch(),
                                storage.evidence(),
                                storage.nothingLost(),
                                MetadataLevel.OLDEST,
                                MetadataLevel.LATEST,
                                storage.reports(config.nodeId()),
                                storage.directory().state())
                        .at(level),
                () -> stopping);
        // Must happen before any record is acknowledged under this epoch.
        storage.judged(epoch);
        brokerEpoch = epoch;
        LOG.info("registered with broker epoch {}", brokerEpoch);
        link.follow(feed);
        feed.awaitFirst();
        if (access.isPresent()) {
            access.get().awaitStart();
        }
        Optional<String> lockedOut =
                WayIn.problem(config.security(), config.listeners().bound(), image().access());
        if (lockedOut.isPresent()) {
            throw new IOException(lockedOut.get());
        }
        known.keep();
        publisher.removeStrays(history.unknownTopics());
        // After a crash, the missing replicas matter more than latency.
        boolean warmsUp = storage.previousBrokerEpoch() >= 0 && !storage.logs().isEmpty();
        heartbeats.warming(warmsUp);
        link.heartbeats(heartbeats::next, (answer, sent) -> {
            heartbeats.answered(answer, sent);
            failures.controllerAnswered(answer.term());
        });
        Upkeep upkeep =
                new Upkeep(config, threads, storage.directory(), room, partitions, hosts, health.clocks(), fatal);
        upkeep.start(known::keep, history::compareSoon, lease, health.trend(), this::keepRoom);
        cleaner.start(hosts, upkeep::soundTime);
        if (warmsUp) {
            new WarmUp(config.nodeId(), partitions, publisher::image, () -> stopping)
                    .run(config.replication().warmUpMaxMs());
            heartbeats.warming(false);
            link.heartbeatNow();
        }
        heartbeats.awaitUnfenced();
        threads.punctually(SlowMachine.BEAT_MS, health.machine()::beat);
    }

    private void publish(ClusterImage image, Removal unknownTopics) {
        access.ifPresent(authorization -> authorization.follow(image.access().acls()));
        quotas.set(image.access().quotas());
        publisher.publish(image, unknownTopics);
        groups.published(image);
        transactions.published(image);
        limits.published(image);
        BrokerState self = image.broker(config.nodeId());
        if (self != null && self.epoch() == brokerEpoch && !self.fenced()) {
            heartbeats.unfenced();
        }
    }

    /** Returns the endpoints that this broker advertises to clients. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Returns the port of the health server, -1 if there is none. */
    int healthPort() {
        return health.port();
    }

    /** For tests that make a partition fail. */
    Partitions partitions() {
        return partitions;
    }

    /** Returns the metadata that this broker acts on. */
    public ClusterImage image() {
        return publisher.image();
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
        boolean registered = brokerEpoch >= 0;
        stopping = true;
        health.stops();
        try {
            if (registered && feed.hasPublished()) {
                new ControlledShutdown(config, link, heartbeats, publisher::image).run(left);
            }
            feed.end();
            groups.close();
            threads.stopPeriodicWork();
            cleaner.stop();
            health.close();
            server.unbind();
            boolean allClosed = closeLogs(left);
            server.close();
            access.ifPresent(Authorization::close);
            secured.close();
            link.close();
            // Tasks that are still running need the index, which is closed below.
            threads.stop();
            if (registered && allClosed) {
                known.keep();
                storage.directory().closeCleanly(brokerEpoch);
                LOG.info("shut down cleanly");
            } else {
                storage.directory().close();
                LOG.warn("shut down, but not cleanly: the next start recovers the logs");
            }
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
        stopping = true;
        health.close();
        feed.end();
        // Before the event loops stop, since the threads of the groups would wait for them.
        groups.close();
        threads.stopPeriodicWork();
        cleaner.stop();
        link.close();
        server.close();
        access.ifPresent(Authorization::close);
        secured.close();
        threads.stop();
        storage.directory().close();
    }

    private boolean closeLogs(IntConsumer left) throws IOException {
        storage.directory().checkpointHighWatermarks(hosts.highWatermarks());
        return hosts.close(CLOSE_LOGS_MS, left);
    }
}
