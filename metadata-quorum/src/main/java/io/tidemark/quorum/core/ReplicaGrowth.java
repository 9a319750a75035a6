package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.NodeValues;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.core.PartitionChange.Assignment;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds replicas to the partitions that began with too few, as brokers join (R7.134). These are the partitions of topics with the
 * {@link DefaultReplicas}, of internal topics, of copies whose source has more, and of topics whose replication factor
 * {@code tidemark apply} has raised. Each step is a reassignment that adds one
 * replica. An instance finds the partitions for the active controller. Not thread-safe.
 */
public final class ReplicaGrowth {
    /** Most partitions that are copied at a time. */
    static final int AT_ONCE = 50;

    /** Least time between two searches, milliseconds. */
    static final long PAUSE_MS = 500;

    /** The partitions that all searches have looked at. */
    long examined;

    private ClusterImage searched = ClusterImage.EMPTY;
    private Set<Integer> crowded = Set.of();
    private MonoTime searchedAt;

    /** The topics in which the last search has found a partition that lacks replicas or is getting one. */
    private Set<TopicId> unfinished = Set.of();

    /** True if the last search has returned steps. The command may be lost without any change of the image. */
    private boolean proposed;

    /**
     * Returns the next steps. It searches all topics only after a change that can make one lack replicas, and the unfinished
     * ones only after a change that can let them go on.
     */
    public Optional<QuorumCommand> due(ClusterImage image, ControllerSettings settings, FullDisks full, MonoTime now) {
        boolean anyTopic = image.brokers() != searched.brokers()
                || image.configs() != searched.configs()
                || image.mirrors() != searched.mirrors()
                || !image.hasTopicNamesOf(searched);
        if (!(anyTopic || proposed || mayGoOn(image, full))
                || image.level() < MetadataLevel.SAFE_REPLICAS
                || image.brokers().size() < 2
                || (searchedAt != null && now.since(searchedAt) < PAUSE_MS)) {
            return Optional.empty();
        }
        searched = image;
        crowded = full.crowded();
        searchedAt = now;
        List<PartitionId> steps = search(
                image,
                anyTopic
                        ? image.topics().values()
                        : unfinished.stream().map(image::topic).toList(),
                settings.chosenReplicas(image).orElse(DefaultReplicas.FULL),
                full);
        proposed = !steps.isEmpty();
        return proposed ? Optional.of(new QuorumCommand.AddReplicas(steps)) : Optional.empty();
    }

    private boolean mayGoOn(ClusterImage image, FullDisks full) {
        return !unfinished.isEmpty()
                && (image.topics() != searched.topics()
                        || image.disks() != searched.disks()
                        || image.retiring() != searched.retiring()
                        || !full.crowded().equals(crowded));
    }

    private List<PartitionId> search(ClusterImage image, Collection<TopicState> topics, int usual, FullDisks full) {
        List<PartitionState> copied = image.reassigning().stream()
                .map(image::partition)
                .filter(ReplicaGrowth::isGrowing)
                .toList();
        List<PartitionId> steps = copied.stream()
                .filter(state -> isStuck(image, state))
                .map(PartitionState::id)
                .collect(Collectors.toCollection(ArrayList::new));
        unfinished = new LinkedHashSet<>();
        for (TopicState topic : topics) {
            examined += topic.partitions().size();
            for (PartitionState state : topic.partitions()) {
                boolean lacks = state.replicas().size() - state.adding().size()
                        < Math.min(image.brokers().size(), wanted(image, topic, state, usual));
                if (lacks || isGrowing(state)) {
                    unfinished.add(topic.id());
                }
                if (lacks
                        && copied.size() + steps.size() < AT_ONCE
                        && !targets(image, state, full).isEmpty()) {
                    steps.add(state.id());
                }
            }
        }
        return steps;
    }

    /** Returns the replicas to which a partition grows; 0 if a client has chosen them, or their number at its creation. */
    private static int wanted(ClusterImage image, TopicState topic, PartitionState state, int usual) {
        String key = DefaultReplicas.KEYS_OF_INTERNAL.get(topic.name());
        if (state.placing().pinned()) {
            return 0;
        }
        String applied = image.configs(ConfigResource.REPLICAS).get(topic.id().toString());
        if (applied != null) {
            return Integer.parseInt(applied);
        } else if (key == null) {
            return Math.max(state.placing().grows() ? usual : 0, ofSource(image, topic, state));
        }
        NodeValues files = image.brokerFiles().all();
        // Unless it has a key of its own, the topic of queues is laid out like that of the offsets (Q3.2).
        boolean likeOffsets = key.startsWith("share.") && files.votes(key).isEmpty();
        String value = files.value(likeOffsets ? DefaultReplicas.KEYS_OF_INTERNAL.get("__consumer_offsets") : key);
        return files.files().isEmpty() ? 0 : value == null ? DefaultReplicas.FULL : Integer.parseInt(value);
    }

    /** Returns the replicas of a copy's source; 0 for another topic, or if a user has chosen the number (M6). */
    private static int ofSource(ClusterImage image, TopicState topic, PartitionState state) {
        MirroredTopic mirrored = image.mirrors().topic(topic.id());
        if (mirrored == null
                || image.mirrors().named(mirrored.mirror()).settings().replicationFactor() != -1) {
            return 0;
        }
        // A topic that has rejoined was not created by its mirror. If it has few replicas although it could have more,
        // they were chosen.
        boolean chosen = !mirrored.takeoverEpochs().isEmpty()
                && !state.placing().grows()
                && state.targetReplicas() < DefaultReplicas.FULL;
        return chosen ? 0 : mirrored.matched().replicas();
    }

    private static boolean isGrowing(PartitionState state) {
        return state.placing().grows()
                && !state.placing().moving()
                && !state.adding().isEmpty();
    }

    /** True if the new replica's broker or disk has left before it was in sync. A min ISR that somebody has set may wait for it. */
    private static boolean isStuck(ClusterImage image, PartitionState state) {
        int added = state.adding().get(0);
        return (!PartitionMoves.active(image, added) || image.disks().isOffline(added, state.id()))
                && !state.isr().contains(added)
                && !state.elr().contains(added);
    }

    /** Returns the brokers that can take a further replica of the partition now. */
    private static List<BrokerState> targets(ClusterImage image, PartitionState state, FullDisks full) {
        if (state.reassigning() || !state.hasLeader()) {
            return List.of();
        }
        boolean internal = PartitionGrowth.INTERNAL.contains(
                image.anyTopic(state.id().topicId()).name());
        return image.brokers().values().stream()
                .filter(broker -> broker.active()
                        && (internal || HeapLimit.takesReplicas(image, broker.id()))
                        && !state.replicas().contains(broker.id())
                        && !image.retiring().contains(broker.id())
                        && !image.disks().isCordoned(broker.id())
                        && !full.crowded().contains(broker.id())
                        && RackChecks.ofLists(
                                        image,
                                        "",
                                        0,
                                        List.of(with(state, broker.id())),
                                        state.racks().configured())
                                == null)
                .toList();
    }

    private static List<Integer> with(PartitionState state, int broker) {
        return Stream.concat(state.replicas().stream(), Stream.of(broker)).toList();
    }

    static Decision decide(ClusterImage image, QuorumCommand.AddReplicas command, DecideContext context) {
        List<MetadataRecord> records = new ArrayList<>();
        Map<Integer, Integer> added = new HashMap<>();
        int usual = context.settings().chosenReplicas(image).orElse(DefaultReplicas.FULL);
        for (PartitionId id : new LinkedHashSet<>(command.partitions())) {
            TopicState topic = image.level() < MetadataLevel.SAFE_REPLICAS ? null : image.anyTopic(id.topicId());
            PartitionState state = topic == null ? null : topic.partition(id.partition());
            Optional<Assignment> next = Optional.empty();
            if (state != null && isGrowing(state) && isStuck(image, state)) {
                next = Optional.of(new Assignment(
                        PartitionChange.without(state.replicas(), state.adding()), List.of(), List.of()));
            } else if (state != null
                    && !topic.hidden()
                    && state.replicas().size() < wanted(image, topic, state, usual)) {
                next = targets(image, state, context.full()).stream()
                        .min(Comparator.<BrokerState>comparingLong(
                                        broker -> image.racks().inRackOf(broker.id(), state.replicas()))
                                .thenComparingInt(broker ->
                                        image.shares().of(broker.id()).replicas() + added.getOrDefault(broker.id(), 0))
                                .thenComparingInt(BrokerState::id))
                        .map(broker -> new Assignment(with(state, broker.id()), List.of(broker.id()), List.of()));
            }
            next.ifPresent(assignment -> {
                assignment.adding().forEach(broker -> added.merge(broker, 1, Integer::sum));
                new PartitionChange(state, PartitionMoves.acceptable(image, context.outOfService(), state))
                        .placing(PlacementChoice.GROWING)
                        .assignment(assignment, assignment.minIsr(image, state), image)
                        .build()
                        .ifPresent(records::add);
            });
        }
        return Decision.of(
                records,
                new QuorumReply.Done(),
                Causes.controller("AddReplicas", "partitions with too few replicas get another one"));
    }
}
