package io.tidemark.broker.coordinator.group;

import com.yammer.metrics.core.MetricsRegistry;
import io.tidemark.broker.controllers.InternalTopic;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.OffsetCommitOrder;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Kafka's group coordinator on this broker. The coordinator starts when {@code __consumer_offsets} exists, because
 * it cannot change its number of partitions later; if the topic returns with another number, a new coordinator starts.
 * It is notified of every election and resignation, in the order of the metadata.
 */
public final class Groups implements AutoCloseable {
    /** From this version of TxnOffsetCommit on, the coordinator adds its partition to the transaction (T5.1). */
    public static final short NEW_CLIENT_VERSION = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Groups.class);
    private static final long APPEND_PATIENCE_MS = 10_000;

    private final int brokerId;
    private final GroupSettings settings;
    private final GroupConfigs configs;
    private final TopicSettings topicDefaults;
    private final Supplier<ClusterImage> image;
    private final OffsetsPartitions partitions;
    private final InternalTopic offsetsTopic;
    private final ExecutorService metadataThread;
    private final LongSupplier newestConnection;
    private final Optional<Plugin<Authorizer>> authorizer;

    /** Has an entry for each partition that this broker leads. */
    private final Map<Integer, OffsetCommitOrder> commitOrders = new ConcurrentHashMap<>();

    /** The newest image that the coordinator has not received yet. {@link #metadataThread} takes it. */
    private final AtomicReference<ClusterImage> untold = new AtomicReference<>();

    private final GroupMetadata metadata = new GroupMetadata();
    private final MetricsRegistry registry = new MetricsRegistry();
    private volatile Elections elections = new Elections(() -> this.coordinator);
    private volatile GroupCoordinator coordinator;
    private volatile boolean closed;
    /** The last published state of {@code __consumer_offsets}. Used on the thread that publishes the metadata only. */
    private TopicState offsets;

    private final Map<Integer, Integer> elected = new HashMap<>();

    /** The number of partitions over which the coordinator spreads the groups. */
    private int startedWith;

    /**
     * @param image returns the cluster image that this broker has applied; {@link #published} is called with each image
     *     after that
     * @param newestConnection returns the number of the newest connection to this broker
     * @param authorizer limits the regular expressions of members to the topics that they may describe (U3.5)
     */
    public Groups(
            int brokerId,
            GroupSettings settings,
            TopicSettings topicDefaults,
            Supplier<ClusterImage> image,
            Partitions partitions,
            QuorumPort quorum,
            LongSupplier newestConnection,
            Optional<Plugin<Authorizer>> authorizer) {
        this.authorizer = authorizer;
        this.newestConnection = newestConnection;
        this.brokerId = brokerId;
        this.settings = settings;
        this.configs = new GroupConfigs(settings);
        this.topicDefaults = topicDefaults;
        this.image = image;
        this.partitions = new OffsetsPartitions(image, partitions);
        this.offsetsTopic = new InternalTopic(
                quorum, brokerId, settings.offsetsTopic(), "offsets.topic.replication.factor", "groups");
        this.metadataThread =
                Executors.newSingleThreadExecutor(Threads.daemon("broker-" + brokerId + "-group-metadata"));
    }

    // ---- any thread ----

    /** The group coordinator; empty until {@code __consumer_offsets} exists. */
    public Optional<GroupCoordinator> coordinator() {
        return Optional.ofNullable(coordinator);
    }

    /** True if groups may use the consumer protocol; otherwise only the classic protocol is available. */
    public boolean offersConsumerProtocol() {
        return settings.consumerProtocol();
    }

    /** Says why this broker serves no streams groups now; empty if it does. */
    public Optional<String> streamsRefusal() {
        return settings.streamsRefusal(image.get().level());
    }

    /** The configurations of single groups. */
    public GroupConfigs configs() {
        return configs;
    }

    /** Returns a line for each partition that this broker leads and whose groups it fails to load. */
    public List<String> loadProblems() {
        return elections.problems();
    }

    /** True if no group has been used in this cluster yet. */
    public boolean neverUsed() {
        return image.get().topic(OffsetsPartitions.TOPIC) == null;
    }

    /**
     * The partition of {@code __consumer_offsets} that stores the group; its leader is the group's coordinator. If the
     * topic does not exist yet, starts its creation and returns nothing.
     */
    public Optional<PartitionState> partitionOf(String groupId) {
        ClusterImage current = image.get();
        TopicState topic = current.topic(OffsetsPartitions.TOPIC);
        if (topic == null || topic.partitions().isEmpty()) {
            offsetsTopic.create(current);
            return Optional.empty();
        }
        return Optional.of(topic.partition(
                Utils.abs(groupId.hashCode()) % topic.partitions().size()));
    }

    /**
     * T5.2: ends the offset commits of a transaction in one partition, and writes its marker. {@code then} receives NONE
     * when the offsets are visible and the marker is replicated, otherwise an error on which the sender retries.
     */
    public void endTransaction(int partition, Marker marker, Consumer<ErrorCode> then) {
        GroupCoordinator running = coordinator;
        if (running == null) {
            then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        running.completeTransaction(
                        new TopicPartition(OffsetsPartitions.TOPIC, partition),
                        marker.producer().id(),
                        marker.producer().epoch(),
                        marker.coordinatorEpoch(),
                        TransactionResult.forId(marker.commit()),
                        marker.version())
                .whenComplete((done, failure) ->
                        then.accept(failure == null ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    /** T5.6: true if an old client may have abandoned this offset commit, and gone on to its next transaction. */
    public boolean isLateOffsetCommit(String groupId, Producer producer, long connection) {
        OffsetCommitOrder order = partitionOf(groupId)
                .map(partition -> commitOrders.get(partition.id().partition()))
                .orElse(null);
        if (order == null) {
            return false;
        }
        synchronized (order) {
            return order.isLate(producer, connection);
        }
    }

    // ---- the thread that publishes the metadata ----

    /** Called after the image was passed to the partitions. Blocks only when it starts the coordinator. */
    public synchronized void published(ClusterImage newer) {
        settings.defaults().follow(newer, brokerId);
        configs.follow(newer);
        TopicState topic = newer.topic(OffsetsPartitions.TOPIC);
        int partitionCount = topic == null ? 0 : topic.partitions().size();
        if (closed || (coordinator == null && partitionCount == 0)) {
            return;
        }
        if (coordinator == null) {
            start(newer, partitionCount);
        } else if (partitionCount != 0 && partitionCount != startedWith) {
            restart(newer, partitionCount);
        }
        if (topic != offsets) {
            leaders(topic);
            offsets = topic;
        }
        if (untold.getAndSet(newer) == null) {
            metadataThread.execute(this::tellTopics);
        }
    }

    /** The running coordinator would store groups in other partitions than those in which they are looked up. */
    private void restart(ClusterImage first, int partitionCount) {
        elections.close();
        elected.clear();
        commitOrders.clear();
        synchronized (metadata) {
            coordinator.shutdown();
            elections = new Elections(() -> this.coordinator);
            metadata.reset();
            untold.updateAndGet(waiting -> waiting == null ? null : first);
            start(first, partitionCount);
        }
    }

    private void start(ClusterImage first, int partitionCount) {
        Time time = Time.SYSTEM;
        Metrics metrics = new Metrics(time);
        GroupCoordinatorService service = new GroupCoordinatorService.Builder(brokerId, settings.coordinator())
                .withTime(time)
                .withTimer(new SystemTimerReaper("group-coordinator-reaper", new SystemTimer("group-coordinator")))
                .withLoader(new OffsetsLoader(
                        partitions, elections, settings.coordinator().offsetsLoadBufferSize()))
                .withWriter(new OffsetsWriter(
                        brokerId, partitions, elections, topicDefaults, APPEND_PATIENCE_MS, () -> closed))
                .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(metrics))
                .withGroupCoordinatorMetrics(new GroupCoordinatorMetrics(registry, metrics))
                .withGroupConfigManager(configs.manager())
                .withPersister(new NoOpStatePersister())
                .withAuthorizerPlugin(authorizer)
                .withPartitionMetadataClient(new NoShareGroups())
                .build();
        service.startup(() -> partitionCount);
        tell(service, first);
        coordinator = service;
        startedWith = partitionCount;
        LOG.info("the group coordinator uses the {} partitions of {}", partitionCount, OffsetsPartitions.TOPIC);
    }

    private void leaders(TopicState topic) {
        Map<Integer, Integer> now = new HashMap<>();
        boolean same = topic != null && offsets != null && topic.id().equals(offsets.id());
        if (topic != null) {
            for (PartitionState partition : topic.partitions()) {
                if (partition.leader() == brokerId) {
                    now.put(partition.id().partition(), partition.leaderEpoch());
                }
            }
        }
        for (Map.Entry<Integer, Integer> before : Map.copyOf(elected).entrySet()) {
            int partition = before.getKey();
            // The coordinator is loaded again for each leader epoch, even if this broker stays the leader.
            if (!same || !before.getValue().equals(now.get(partition))) {
                elected.remove(partition);
                commitOrders.remove(partition);
                elections.resign(partition);
            }
        }
        now.forEach((partition, epoch) -> {
            if (elected.put(partition, epoch) == null) {
                commitOrders.put(partition, new OffsetCommitOrder(newestConnection.getAsLong()));
                elections.elect(partition, epoch);
            }
        });
    }

    // ---- metadataThread: it waits until the coordinator has removed the offsets of deleted topics ----

    private void tellTopics() {
        synchronized (metadata) {
            ClusterImage newer = untold.getAndSet(null);
            try {
                tell(coordinator, newer);
            } catch (RuntimeException e) {
                LOG.warn("the group coordinator failed to apply the metadata up to index {}", newer.index(), e);
            }
        }
    }

    private void tell(GroupCoordinator told, ClusterImage newer) {
        synchronized (metadata) {
            MetadataDelta delta = metadata.advance(newer);
            if (delta != null) {
                told.onMetadataUpdate(delta, metadata.image());
            }
        }
    }

    /** Shuts down all groups of this broker. Waiting members get an error and look for another coordinator. */
    @Override
    public void close() {
        GroupCoordinator running;
        synchronized (this) {
            closed = true;
            running = coordinator;
        }
        elections.close();
        metadataThread.shutdownNow();
        if (running != null) {
            running.shutdown();
        }
        registry.shutdown();
    }
}
