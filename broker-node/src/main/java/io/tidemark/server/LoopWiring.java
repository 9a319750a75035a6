package io.tidemark.server;

import io.tidemark.broker.api.records.FetchHandler;
import io.tidemark.broker.api.records.RecordApis;
import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.core.replica.RackDistances;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.disks.drive.AssignedLogs;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.disks.drive.OpenDirectory;
import io.tidemark.broker.health.BrokerMetrics;
import io.tidemark.broker.health.ExportedTopics;
import io.tidemark.broker.health.FollowerLag;
import io.tidemark.broker.health.LagTrend;
import io.tidemark.broker.health.LoopsAlive;
import io.tidemark.broker.health.NodePage;
import io.tidemark.broker.health.OfflineDisks;
import io.tidemark.broker.health.ProblemsPage;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.net.peer.PeerConnection;
import io.tidemark.broker.net.peer.PeerSettings;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.broker.partition.loop.LogReports;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ReplicaSelector;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.FindingKind;
import io.tidemark.node.MonoClock;
import io.tidemark.node.NodeFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the partitions of a broker on their loops, and serves their records. */
final class LoopWiring implements Part {
    private static final long CLOSE_LOGS_MS = 20_000;
    private static final String STORE_MARKS = "store the high watermarks";
    /** Shorter than the usual scrape timeout. */
    private static final long METRICS_PATIENCE_MS = 5_000;

    /**
     * The newest writes that a thread keeps for readers. They are read within milliseconds, so a ring that stays in the
     * processor's cache is enough. All rings together take a 64th of the heap at most.
     */
    private static final int RECENT_BYTES = 1 << 20;

    /** The same for all loops together, if the journal reads every write, which may have to wait for a slow frame. */
    private static final int JOURNALED_BYTES = 16 << 20;

    private final BrokerContext broker;
    private final Storage storage;
    private final QuorumWiring quorum;
    private final RackDistances distances;
    private final Partitions partitions;
    private final AllHosts hosts;
    private final MetadataPublisher publisher;

    /** Creates the loops, with a host for each recovered log. They run after {@link #join}. */
    LoopWiring(BrokerContext broker, Storage storage, BrokerThreads threads, QuorumWiring quorum) {
        this.broker = broker;
        this.storage = storage;
        this.quorum = quorum;
        TopicSettings topicDefaults = BrokerSettings.topicDefaults(broker.config());
        ReplicaSettings replicaSettings = BrokerSettings.replicas(broker.config(), quorum.lease());
        this.distances = replicaSettings.distances();
        PartitionPorts ports = ports(threads);
        int count = broker.config().network().loops();
        LoopSettings settings = new LoopSettings(
                broker.config().log().unsyncedMaxMs(),
                storage.drives().all().size(),
                (int) Math.min(
                        topicDefaults.log().disk().synced() ? journaledBytes(count) : RECENT_BYTES,
                        Runtime.getRuntime().maxMemory() / 64 / count),
                LoopSettings.EPOCHS_PER_TURN);
        List<PartitionLoop> loops = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            loops.add(new PartitionLoop(i, count, MonoClock.SYSTEM, ports, settings));
        }
        this.partitions = new Partitions(loops);
        // With several directories, the metadata says which logs count.
        LogDirectory only = storage.directories().only();
        for (LogDirectory.Recovered log : only == null ? List.<LogDirectory.Recovered>of() : only.waiting()) {
            only.take(log.found().id());
            partitions
                    .loopOf(log.found().id())
                    .recovered(log.found().id(), log.found().name(), topicDefaults, replicaSettings, log.opened());
        }
        this.hosts = new AllHosts(partitions);
        this.publisher = new MetadataPublisher(replicaSettings, topicDefaults, partitions);
    }

    /** After a kill on a full disk, the start must be able to write what the rings held into the room of the reserve file. */
    private static int journaledBytes(int loops) {
        return Math.clamp(JOURNALED_BYTES / loops, RECENT_BYTES / 2, JOURNALED_BYTES / 2);
    }

    private PartitionPorts ports(BrokerThreads threads) {
        AlterPartitionSender alter =
                new AlterPartitionSender(broker.id(), broker.epoch(), quorum.link(), threads.isrChanges()::execute);
        return new PartitionPorts(
                storage.directories(),
                threads.readers(),
                alter,
                quorum.failures(),
                new ReplicationQuotas(),
                new ProducerRoom());
    }

    /**
     * Starts the partition loops. Each runs on the network event loop with the same index, which also runs its
     * fetchers.
     */
    void join(NetworkWiring network) {
        FollowerFetchers.Settings fetch = BrokerSettings.fetchers(broker.config(), broker.epoch());
        PeerSettings peer = BrokerSettings.peers(broker.config(), network.peers());
        for (PartitionLoop loop : partitions.loops()) {
            LoopHost host = network.server().loops().get(loop.index());
            loop.wire(
                    partitions,
                    new FollowerFetchers(
                            loop,
                            endpoint -> PeerConnection.open(
                                    host, endpoint, peer, host.memory().replication()),
                            publisher::image,
                            fetch));
            loop.hostedBy(host, host.ownWatch());
            host.host(loop);
        }
    }

    @Override
    public void register(Registry registry) {
        BrokerConfig config = broker.config();
        FetchHandler fetches = new FetchHandler(
                publisher::image,
                partitions,
                config.listeners().interBrokerName(),
                config.network().fetchSessionSlots(),
                config.network().fetchMaxBytes(),
                config.replicaSelector() == ReplicaSelector.RACK_AWARE);
        RecordApis.register(registry.apis(), publisher::image, partitions, fetches, new KafkaTime(broker.clock()));

        BrokerHealth health = registry.health();
        health.add(new BrokerMetrics(
                partitions,
                fetches,
                METRICS_PATIENCE_MS,
                config.transactions().maxTimeoutMs(),
                () -> OfflineDisks.of(
                        broker.id(),
                        publisher.image(),
                        config.disks().directories().size(),
                        partitions.directories()),
                new ExportedTopics(broker.id(), publisher::image)));
        health.add(NodeFacts.PATH, new NodePage(publisher::image, partitions));
        health.findings().warnings(FindingKind.LIMIT_NEAR, partitions.producers()::warnings);
        health.add("/livez", new LoopsAlive(partitions));
        health.findings()
                .problems(new ProblemsPage(broker.id(), publisher::image, partitions, quorum.failures()::keepsRole));

        for (DataDrive drive : storage.drives().all()) {
            registry.jobs()
                    .writeEvery(
                            drive,
                            config.replication().highWatermarkCheckpointIntervalMs(),
                            STORE_MARKS,
                            this::storeHighWatermarks);
        }
        LogReports reports = new LogReports(broker.id(), broker.epoch(), partitions, quorum.link());
        registry.jobs()
                .every(LogReports.SEND_EVERY_MS, "report logs for elections", () -> reports.send(publisher.image()));
        LagTrend trend = health.trend();
        registry.jobs()
                .every(
                        trend.everyMs(),
                        "measure the lag of the followers",
                        () -> FollowerLag.of(partitions, trend.everyMs()).ifPresent(trend::look));
    }

    private void storeHighWatermarks(OpenDirectory use) throws IOException {
        Map<PartitionId, Long> highWatermarks = hosts.highWatermarks(use.directory());
        ClusterImage image = publisher.image();
        // First, so that a name in the checkpoint never vouches for the id of an earlier topic.
        if (!image.isEmpty()) {
            use.gate.run(() -> use.assigned().store(image.partitionsOf(broker.id())));
        }
        use.directory().files().checkpointHighWatermarks(highWatermarks);
    }

    /** Removes the logs that the first image does not assign to this broker. Of several directories, the keeper does. */
    @Override
    public void start() throws IOException {
        storage.known().keep();
        if (storage.directories().only() == null) {
            return;
        }
        AssignedLogs assigned = storage.drives().all().get(0).open().assigned();
        Removal ofOwn = quorum.history().unknownTopics();
        publisher.removeStrays(host -> host.sizeInBytes() == 0 || assigned.had(host.id()) ? ofOwn : Removal.SET_ASIDE);
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        publisher.publish(image, unknownTopics);
    }

    /** Gives up waiting for logs when no further log is closed. */
    @Override
    public void closeInOrder(Shutdown shutdown) throws IOException {
        storage.drives().lastWrite(STORE_MARKS, this::storeHighWatermarks);
        // A disk that hangs must fail first, so that the others still count as clean.
        long hangMs =
                broker.config().disks().several() ? broker.config().disks().failureTimeoutMs() : 0;
        shutdown.logsClosed(hosts.close(Math.max(CLOSE_LOGS_MS, 2 * hangMs), shutdown.left()));
    }

    Partitions partitions() {
        return partitions;
    }

    AllHosts hosts() {
        return hosts;
    }

    MetadataPublisher publisher() {
        return publisher;
    }

    RackDistances distances() {
        return distances;
    }
}
