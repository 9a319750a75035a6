package io.tidemark.broker.coordinator.group;

import com.google.common.collect.Lists;
import com.yammer.metrics.core.MetricsRegistry;
import io.tidemark.broker.controllers.InternalTopic;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.state.CoordinatorKind;
import io.tidemark.broker.coordinator.state.HostedCoordinator;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.OffsetCommitOrder;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.partition.ClientHeap;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.Cut;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.MetricSource;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;

/**
 * The entry point to groups for the rest of the broker: runs Kafka's group coordinator on {@code __consumer_offsets}.
 */
public final class Groups implements AutoCloseable {
    static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;

    /**
     * The parts of the broker that the coordinator calls.
     *
     * @param authorizer limits the regular expressions of members to the topics that they may describe (U3.5)
     * @param shareStates keeps the state of share partitions
     * @param logEnds finds the log end offsets for the lag of share groups
     * @param self describes a request of this broker itself
     * @param time dates the offsets
     * @param trusted returns the time that decides which have expired
     * @param heapMegabytes the limits of groups follow from it
     */
    public record Services(
            Optional<Plugin<Authorizer>> authorizer,
            Persister shareStates,
            PartitionMetadataClient logEnds,
            SavedOffsets savedOffsets,
            Function<ApiKeys, AuthorizableRequestContext> self,
            Time time,
            Supplier<TrustedTime> trusted,
            long heapMegabytes,
            ClientHeap heap) {}

    private final int brokerId;
    private final GroupSettings settings;
    private final GroupConfigs configs;
    private final Supplier<ClusterImage> image;
    private final LongSupplier newestConnection;
    private final Services services;
    private final HostedCoordinator<GroupCoordinator> hosted;
    private final GroupRoom room;
    private final MetricsRegistry registry = new MetricsRegistry();

    /** Has an entry for each partition that this broker leads. */
    private final Map<Integer, OffsetCommitOrder> commitOrders = new ConcurrentHashMap<>();

    /**
     * @param image returns the cluster image that this broker has applied; {@link #published} is called with each image
     *     after that
     * @param newestConnection returns the number of the newest connection to this broker
     */
    public Groups(
            int brokerId,
            GroupConfigs configs,
            TopicSettings topicDefaults,
            Supplier<ClusterImage> image,
            Partitions partitions,
            QuorumPort quorum,
            LongSupplier newestConnection,
            Services services) {
        this.services = services;
        this.newestConnection = newestConnection;
        this.brokerId = brokerId;
        this.settings = configs.settings();
        this.configs = configs;
        this.image = image;
        this.room = new GroupRoom(
                brokerId,
                services.heapMegabytes(),
                services.heap(),
                MonoClock.SYSTEM,
                new RestingGroups(MonoClock.SYSTEM, this::restedBeforeMs, this::deleteResting));
        InternalTopic topic = new InternalTopic(quorum, brokerId, settings::offsetsTopic, "groups");
        this.hosted = new HostedCoordinator<>(brokerId, new Kind(), topic, topicDefaults, image, partitions);
    }

    // ---- any thread ----

    /** The group coordinator; empty until {@code __consumer_offsets} exists. */
    public Optional<GroupCoordinator> coordinator() {
        return hosted.coordinator();
    }

    /** Tells which partitions the coordinator has loaded, and which image it has applied. */
    public HostedCoordinator<?> hosted() {
        return hosted;
    }

    /** Admits the requests that make groups grow. */
    public GroupRoom room() {
        return room;
    }

    private long restedBeforeMs() {
        return Math.max(0, services.trusted().get().judging(settings.retention().leastRestMs()))
                - settings.retention().leastRestMs();
    }

    private CompletableFuture<Boolean> deleteResting(String group) {
        return coordinator()
                .orElseThrow()
                .deleteGroups(services.self().apply(ApiKeys.DELETE_GROUPS), List.of(group), BufferSupplier.NO_CACHING)
                .thenCompose(results -> results.find(group).errorCode() == Errors.NONE.code()
                        ? savedOffsets().forget(group, all -> true).thenApply(any -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /** True if groups may use the consumer protocol; otherwise only the classic protocol is available. */
    public boolean offersConsumerProtocol() {
        return settings.consumerProtocol();
    }

    /** Says why this broker serves no streams groups; empty if it does. */
    public Optional<String> streamsRefusal() {
        return settings.streamsRefusal();
    }

    public SavedOffsets savedOffsets() {
        return services.savedOffsets();
    }

    public KeptShareStates keptShareStates() {
        return new KeptShareStates(image, services.shareStates());
    }

    /** True while the coordinator applies a deletion or a restore under that name. Its offsets must wait (R7.86). */
    public boolean isSettling(String topic) {
        ClusterImage told = hosted.told();
        ClusterImage now = image.get();
        return told.undo() != now.undo()
                && Stream.of(told.topic(topic), now.topic(topic))
                        .filter(Objects::nonNull)
                        .anyMatch(one -> !Objects.equals(
                                told.undo().deletion(one.id()), now.undo().deletion(one.id())));
    }

    /** The restored topics among those that {@link #isSettling}. */
    public List<String> returning() {
        ClusterImage now = image.get();
        return Lists.transform(OffsetRescue.onlyIn(now, hosted.told(), now), TopicState::name);
    }

    public MetricSource metrics() {
        return new GroupMetrics(registry);
    }

    /** The configurations of single groups. */
    public GroupConfigs configs() {
        return configs;
    }

    /** Returns a line for each partition that this broker leads and whose groups it fails to load. */
    public List<String> loadProblems() {
        return hosted.loadProblems();
    }

    /** Returns the coordinator of a group; -1 if it has none. Unlike {@link #partitionOf}, creates no topic. */
    public static int coordinatorIn(ClusterImage image, String groupId) {
        TopicState topic = image.topic(TOPIC);
        return topic == null || topic.partitions().isEmpty()
                ? PartitionState.NO_LEADER
                : topic.partition(Cut.partitionOf(groupId, topic.partitions().size()))
                        .leader();
    }

    /** True if a mirror has brought topics into this cluster, so that members may come from another one. */
    public boolean mayHaveMovedIn() {
        return image.get().topics().values().stream()
                .anyMatch(topic ->
                        topic.partition(0) != null && topic.partition(0).copy().mirrored());
    }

    /** True if no group has been used in this cluster yet. */
    public boolean neverUsed() {
        return image.get().topic(TOPIC) == null;
    }

    /**
     * The partition of {@code __consumer_offsets} that stores the group; its leader is the group's coordinator. If the
     * topic does not exist yet, starts its creation and returns nothing.
     */
    public Optional<PartitionState> partitionOf(String groupId) {
        return hosted.partitionOf(groupId.hashCode());
    }

    /**
     * Ends the offset commits of a transaction in one partition, and writes its marker (T5.2). {@code then} receives
     * NONE when the offsets are visible and the marker is replicated, otherwise an error on which the sender retries.
     */
    public void endTransaction(int partition, Marker marker, Consumer<ErrorCode> then) {
        GroupCoordinator running = coordinator().orElse(null);
        if (running == null) {
            then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        running.completeTransaction(
                        new TopicPartition(TOPIC, partition),
                        marker.producer().id(),
                        marker.producer().epoch(),
                        marker.coordinatorEpoch(),
                        TransactionResult.forId(marker.commit()),
                        marker.version())
                .whenComplete((done, failure) ->
                        then.accept(failure == null ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    /** True if an old client may have abandoned this offset commit, and gone on to its next transaction (T5.6). */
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
        settings.follow(newer, brokerId);
        configs.follow(newer);
        TopicState topic = newer.topic(TOPIC);
        List<PartitionState> all = topic == null ? List.of() : topic.partitions();
        room.follow(
                all.size(),
                all.stream().filter(one -> one.replicas().contains(brokerId)).count());
        hosted.published(newer);
    }

    /** Shuts down all groups of this broker. Waiting members get an error and look for another coordinator. */
    @Override
    public void close() {
        hosted.close();
        registry.shutdown();
    }

    private final class Kind implements CoordinatorKind<GroupCoordinator> {
        @Override
        public String topic() {
            return TOPIC;
        }

        @Override
        public int loadBytes() {
            return settings.coordinator().offsetsLoadBufferSize();
        }

        @Override
        public GroupCoordinator start(
                CoordinatorLoader<CoordinatorRecord> loader, PartitionWriter writer, int partitions) {
            Metrics metrics = new Metrics(Time.SYSTEM);
            GroupCoordinatorService service = new GroupCoordinatorService.Builder(
                            brokerId, settings.expiringBy(services.trusted()))
                    .withTime(services.time())
                    .withTimer(new SystemTimerReaper("group-coordinator-reaper", new SystemTimer("group-coordinator")))
                    .withLoader(loader)
                    .withWriter(writer)
                    .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(metrics))
                    .withGroupCoordinatorMetrics(new GroupCoordinatorMetrics(registry, metrics))
                    .withGroupConfigManager(configs.manager())
                    .withPersister(services.shareStates())
                    .withAuthorizerPlugin(services.authorizer())
                    .withPartitionMetadataClient(services.logEnds())
                    .build();
            service.startup(() -> partitions);
            return service;
        }

        @Override
        public CoordinatorKind.Replay replay(
                TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
            return new GroupReplay(partition, playback, savedOffsets(), room.load(partition.partition()));
        }

        @Override
        public void appended(int partition, MemoryRecords records) {
            room.ledger(partition).ifPresent(ledger -> LedgerRecords.appended(ledger, records));
        }

        @Override
        public void leads(int partition, boolean leads) {
            room.leads(partition, leads);
            if (leads) {
                commitOrders.put(partition, new OffsetCommitOrder(newestConnection.getAsLong()));
            } else {
                commitOrders.remove(partition);
            }
        }

        @Override
        public void elect(GroupCoordinator coordinator, int partition, int leaderEpoch) {
            coordinator.onElection(partition, leaderEpoch);
        }

        @Override
        public void resign(GroupCoordinator coordinator, int partition) {
            coordinator.onResignation(partition, OptionalInt.empty());
        }

        @Override
        public boolean beforeTelling(GroupCoordinator coordinator, ClusterImage told, ClusterImage newer) {
            return new OffsetRescue(brokerId, coordinator, savedOffsets(), services.self())
                    .save(OffsetRescue.onlyIn(told, newer, newer), newer);
        }

        @Override
        public void afterTelling(GroupCoordinator coordinator, ClusterImage told, ClusterImage newer) {
            OffsetRescue.onlyIn(newer, told, newer)
                    .forEach(topic -> new OffsetRescue(brokerId, coordinator, savedOffsets(), services.self())
                            .giveBack(topic, image.get()));
        }

        @Override
        public void tell(GroupCoordinator coordinator, MetadataDelta delta, MetadataImage newer) {
            coordinator.onMetadataUpdate(delta, newer);
        }

        @Override
        public void stop(GroupCoordinator coordinator) {
            coordinator.shutdown();
        }
    }

    /** Returns the ids of the groups that this broker coordinates. Fails while a coordinator loads. */
    public CompletableFuture<Set<String>> ids(AuthorizableRequestContext self) {
        return coordinator()
                .map(running -> running.listGroups(self, new ListGroupsRequestData())
                        .thenApply(list -> {
                            Errors.forCode(list.errorCode()).maybeThrow();
                            return list.groups().stream()
                                    .map(ListedGroup::groupId)
                                    .collect(Collectors.toSet());
                        }))
                .orElse(CompletableFuture.completedFuture(Set.of()));
    }
}
