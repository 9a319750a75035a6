package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.controllers.InternalTopic;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataDelta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one of Kafka's coordinators on this broker. The coordinator starts when its topic exists, because it cannot
 * change its number of partitions later; if the topic returns with another number, a new coordinator starts. It is
 * notified of every election and resignation, in the order of the metadata.
 */
public final class HostedCoordinator<C> implements AutoCloseable {
    /** From this version of TxnOffsetCommit on, the coordinator adds its partition to the transaction (T5.1). */
    public static final short NEW_CLIENT_VERSION = 5;

    private static final Logger LOG = LoggerFactory.getLogger(HostedCoordinator.class);
    private static final long APPEND_PATIENCE_MS = 10_000;

    private final int brokerId;
    private final CoordinatorKind<C> kind;
    private final TopicSettings topicDefaults;
    private final StatePartitions partitions;
    private final InternalTopic creation;
    private final ExecutorService metadataThread;

    /** The newest image that the coordinator has not received yet. {@link #metadataThread} takes it. */
    private final AtomicReference<ClusterImage> untold = new AtomicReference<>();

    private final KafkaImage metadata;
    /** The last image that the coordinator has applied. */
    private volatile ClusterImage told = ClusterImage.EMPTY;

    private volatile Elections elections;
    private volatile C coordinator;
    private volatile boolean closed;

    /** The last published state of the topic. Used on the thread that publishes the metadata only. */
    private TopicState known;

    /** The leader epoch of each partition of the topic that this broker leads. */
    private final Map<Integer, Integer> elected = new HashMap<>();

    /** The number of partitions over which the coordinator spreads its state. */
    private int startedWith;

    /** @param image returns the image that this broker has applied; {@link #published} is called with each after that */
    public HostedCoordinator(
            int brokerId,
            CoordinatorKind<C> kind,
            InternalTopic creation,
            TopicSettings topicDefaults,
            Supplier<ClusterImage> image,
            Partitions partitions) {
        this.brokerId = brokerId;
        this.kind = kind;
        this.metadata = new KafkaImage(kind.keepsHiddenTopics());
        this.creation = creation;
        this.topicDefaults = topicDefaults;
        this.partitions = new StatePartitions(kind.topic(), image, partitions);
        this.elections = newElections();
        this.metadataThread =
                Executors.newSingleThreadExecutor(Threads.daemon("broker-" + brokerId + "-group-metadata"));
    }

    private Elections newElections() {
        return new Elections(
                "the groups of " + kind.topic(),
                (partition, epoch) -> kind.elect(coordinator, partition, epoch),
                partition -> kind.resign(coordinator, partition));
    }

    // ---- any thread ----

    /** Empty until the topic exists. */
    public Optional<C> coordinator() {
        return Optional.ofNullable(coordinator);
    }

    /** Returns the last image that the coordinator has applied. */
    public ClusterImage told() {
        return told;
    }

    /** The supplier returns the leader epoch of each partition that has stayed loaded since this call. */
    public Supplier<Map<Integer, Integer>> watchLoaded() {
        Elections own = elections;
        List<Elections.Attempt> before = own.loaded();
        return () -> own.loaded().stream()
                .filter(before::contains)
                .collect(Collectors.toMap(one -> one.partition, one -> one.epoch));
    }

    /** Returns a line for each partition that this broker leads and fails to load. */
    public List<String> loadProblems() {
        return elections.problems();
    }

    /**
     * The partition that stores a key; its leader is the key's coordinator. If the topic does not exist yet, starts its
     * creation and returns nothing.
     */
    public Optional<PartitionState> partitionOf(int keyHash) {
        ClusterImage current = partitions.image();
        TopicState topic = current.topic(kind.topic());
        if (topic == null || topic.partitions().isEmpty()) {
            creation.create(current);
            return Optional.empty();
        }
        return Optional.of(
                topic.partition(Utils.abs(keyHash) % topic.partitions().size()));
    }

    // ---- the thread that publishes the metadata ----

    /** Called after the image was passed to the partitions. Blocks only when it starts the coordinator. */
    public synchronized void published(ClusterImage newer) {
        TopicState topic = newer.topic(kind.topic());
        int partitionCount = topic == null ? 0 : topic.partitions().size();
        if (closed || (coordinator == null && partitionCount == 0)) {
            return;
        }
        if (coordinator == null) {
            start(newer, partitionCount);
        } else if (partitionCount != 0 && partitionCount != startedWith) {
            restart(newer, partitionCount);
        }
        if (topic != known) {
            leaders(topic);
            known = topic;
        }
        if (untold.getAndSet(newer) == null) {
            metadataThread.execute(this::tellTopics);
        }
    }

    /** The running coordinator would store groups in other partitions than those in which they are looked up. */
    private void restart(ClusterImage first, int partitionCount) {
        elections.close();
        elected.keySet().forEach(partition -> kind.leads(partition, false));
        elected.clear();
        synchronized (metadata) {
            kind.stop(coordinator);
            elections = newElections();
            metadata.reset();
            untold.updateAndGet(waiting -> waiting == null ? null : first);
            start(first, partitionCount);
        }
    }

    private void start(ClusterImage first, int partitionCount) {
        C service = kind.start(
                new PlaybackLoader(partitions, elections, kind),
                new StateWriter(brokerId, partitions, elections, kind, topicDefaults, APPEND_PATIENCE_MS, () -> closed),
                partitionCount);
        tell(service, first);
        told = first;
        coordinator = service;
        startedWith = partitionCount;
        LOG.info("the coordinator uses the {} partitions of {}", partitionCount, kind.topic());
    }

    private void leaders(TopicState topic) {
        Map<Integer, Integer> now = new HashMap<>();
        boolean same = topic != null && known != null && topic.id().equals(known.id());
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
                kind.leads(partition, false);
                elections.resign(partition);
            }
        }
        now.forEach((partition, epoch) -> {
            if (elected.put(partition, epoch) == null) {
                kind.leads(partition, true);
                elections.elect(partition, epoch);
            }
        });
    }

    // ---- metadataThread: it waits until the coordinator has removed the state of deleted topics ----

    private void tellTopics() {
        C running;
        ClusterImage newer;
        synchronized (metadata) {
            running = coordinator;
            newer = untold.getAndSet(null);
        }
        if (!kind.beforeTelling(running, told, newer)) {
            loadAgain();
        }
        synchronized (metadata) {
            if (closed || running != coordinator) {
                return;
            }
            try {
                tell(running, newer);
                kind.afterTelling(running, told, newer);
            } catch (RuntimeException e) {
                LOG.warn(
                        "the coordinator of {} failed to apply the metadata up to index {}",
                        kind.topic(),
                        newer.index(),
                        e);
            }
            told = newer;
        }
    }

    private synchronized void loadAgain() {
        if (!closed) {
            elected.forEach((partition, epoch) -> {
                elections.resign(partition);
                elections.elect(partition, epoch);
            });
        }
    }

    private void tell(C running, ClusterImage newer) {
        synchronized (metadata) {
            MetadataDelta delta = metadata.advance(newer);
            if (delta != null) {
                kind.tell(running, delta, metadata.image());
            }
        }
    }

    /** Shuts the coordinator down. Waiting requests get an error, and their senders look for another one. */
    @Override
    public void close() {
        C running;
        synchronized (this) {
            closed = true;
            running = coordinator;
        }
        elections.close();
        metadataThread.shutdownNow();
        if (running != null) {
            kind.stop(running);
        }
    }
}
