package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Builds the partition changes that follow when a broker goes or returns: at most one per partition, in partition
 * order. A list of changes ends as soon as it exceeds one entry ({@link EntryBound#exceededBy}).
 */
final class PartitionMoves {
    private PartitionMoves() {}

    /**
     * Removes all these brokers from their ISRs in one step. None of them may lead a partition that it
     * leaves (R7.20, B4). The partitions that they lead come first, because nobody can even read those.
     */
    static List<PartitionChanged> leave(
            ClusterImage image, OutOfService outOfService, Set<Integer> brokers, EntryBound most) {
        Modes modes = new Modes(image);
        List<PartitionId> ledFirst = new ArrayList<>();
        List<PartitionId> followed = new ArrayList<>();
        for (PartitionId id : heldBy(image, brokers)) {
            (brokers.contains(image.partition(id).leader()) ? ledFirst : followed).add(id);
        }
        ledFirst.addAll(followed);
        return changes(ledFirst, most, id -> {
            PartitionState state = image.partition(id);
            if (Collections.disjoint(state.isr(), brokers)) {
                return Optional.empty();
            }
            return new PartitionChange(state, acceptableWithout(image, outOfService, state, brokers))
                    .leavingIsr(brokers)
                    .mode(modes.of(id))
                    .build();
        });
    }

    /**
     * Removes a broker that will not return from every ISR and ELR, and drops its reports, so that no election waits
     * for it (R7.5).
     */
    static List<PartitionChanged> forget(ClusterImage image, OutOfService outOfService, int broker, EntryBound most) {
        Set<Integer> gone = Set.of(broker);
        Modes modes = new Modes(image);
        return changes(heldBy(image, gone), most, id -> {
            PartitionState state = image.partition(id);
            if (!state.isr().contains(broker) && !state.elr().contains(broker) && state.report(broker) == null) {
                return Optional.empty();
            }
            return new PartitionChange(state, acceptableWithout(image, outOfService, state, gone))
                    .leavingIsr(gone)
                    .forgetting(gone)
                    .mode(modes.of(id))
                    .build();
        });
    }

    private static List<PartitionChanged> changes(
            List<PartitionId> partitions, EntryBound most, Function<PartitionId, Optional<PartitionChanged>> change) {
        List<PartitionChanged> changes = new ArrayList<>();
        for (PartitionId id : partitions) {
            if (most.exceededBy(changes)) {
                break;
            }
            change.apply(id).ifPresent(changes::add);
        }
        return changes;
    }

    /**
     * Removes a new incarnation of a broker from every ISR. Where the broker is or was eligible, the ELR membership is judged by
     * its report of the log (R7.45, B1). If a partition has no report, the broker has no log of it.
     */
    static List<PartitionChanged> returned(
            ClusterImage image, OutOfService outOfService, int broker, ReturnedLogs logs, EntryBound most) {
        Modes modes = new Modes(image);
        return changes(
                heldBy(image, Set.of(broker)),
                most,
                id -> returned(image, outOfService, logs.report(id), floor -> logs.intact(id, floor), modes.of(id)));
    }

    /** The same for one replica. */
    static Optional<PartitionChanged> returned(
            ClusterImage image,
            OutOfService outOfService,
            ReplicaReport log,
            Predicate<Floor> isIntact,
            LeaderElection.Mode mode) {
        int broker = log.brokerId();
        PartitionState state = image.partition(log.partition());
        boolean wasMember = state.isr().contains(broker) || state.elr().contains(broker);
        if (!wasMember && state.report(broker) == null) {
            return Optional.empty();
        }
        boolean intact = isIntact.test(state.floor());
        if (intact && state.report(broker) == null && !state.isr().contains(broker)) {
            return Optional.empty();
        }
        return new PartitionChange(state, acceptableWithout(image, outOfService, state, Set.of(broker)))
                .returned(log, intact)
                .mode(mode)
                .build();
    }

    /**
     * Elections for partitions without a leader.
     *
     * @param whole true if these are all of them; if false, {@link #electLeaderless} finds the rest once these are
     *     applied
     */
    record Elections(List<PartitionChanged> changes, boolean whole) {}

    /**
     * Elects leaders for leaderless partitions now that this broker may lead (R7.22), as many as one entry takes.
     * Considers only partitions that the broker is a replica of, and those under reassignment: for others nothing has
     * changed since the last attempt.
     */
    static Elections electWith(ClusterImage image, OutOfService outOfService, int arrived, EntryBound most) {
        Set<PartitionId> leaderless = image.leaderless();
        Set<PartitionId> held = image.partitionsOf(arrived);
        Set<PartitionId> concerned = new HashSet<>();
        if (leaderless.size() < held.size()) {
            for (PartitionId id : leaderless) {
                if (held.contains(id) || image.reassigning().contains(id)) {
                    concerned.add(id);
                }
            }
        } else {
            concerned.addAll(held);
            concerned.addAll(image.reassigning());
            concerned.removeIf(id -> image.partition(id).hasLeader());
        }
        return elect(image, concerned, id -> id == arrived || active(image, id), outOfService, most);
    }

    /**
     * Elects leaders for leaderless partitions, as the configuration now allows (R7.35), as many as one entry takes.
     */
    static Elections electLeaderless(ClusterImage image, OutOfService outOfService, EntryBound most) {
        return elect(image, image.leaderless(), id -> active(image, id), outOfService, most);
    }

    private static Elections elect(
            ClusterImage image,
            Set<PartitionId> leaderless,
            IntPredicate active,
            OutOfService outOfService,
            EntryBound most) {
        Modes modes = new Modes(image);
        EntryBound.Part part = most.part();
        for (PartitionId id : inOrder(List.of(leaderless))) {
            PartitionState state = image.partition(id);
            IntPredicate acceptable =
                    broker -> active.test(broker) && !outOfService.barsFromLeading(image, state, broker);
            Optional<PartitionChanged> change = election(image, state, acceptable, modes);
            if (change.isPresent() && !part.add(change.get())) {
                return new Elections(part.changes(), false);
            }
        }
        return new Elections(part.changes(), true);
    }

    private static Optional<PartitionChanged> election(
            ClusterImage image, PartitionState state, IntPredicate acceptable, Modes modes) {
        return new PartitionChange(state, acceptable).mode(modes.of(state.id())).build();
    }

    /** True if an election would give some leaderless partition a leader. */
    static boolean electable(ClusterImage image, OutOfService outOfService) {
        Modes modes = new Modes(image);
        for (PartitionId id : image.leaderless()) {
            PartitionState state = image.partition(id);
            Optional<PartitionChanged> change = election(image, state, acceptable(image, outOfService, state), modes);
            if (change.map(PartitionChanged::leader).orElse(PartitionState.NO_LEADER) != PartitionState.NO_LEADER) {
                return true;
            }
        }
        return false;
    }

    /** The partitions that these brokers have replicas of, each once, in order. */
    static List<PartitionId> heldBy(ClusterImage image, Set<Integer> brokers) {
        return inOrder(brokers.stream().map(image::partitionsOf).toList());
    }

    /** Returns the union of the sets, sorted. Sorts only the topics, which are far fewer than their partitions. */
    static List<PartitionId> inOrder(List<Set<PartitionId>> sets) {
        Map<TopicId, BitSet> byTopic = new HashMap<>();
        for (Set<PartitionId> set : sets) {
            for (PartitionId id : set) {
                byTopic.computeIfAbsent(id.topicId(), topic -> new BitSet()).set(id.partition());
            }
        }
        List<PartitionId> sorted = new ArrayList<>();
        new TreeMap<>(byTopic)
                .forEach((topic, numbers) ->
                        numbers.stream().forEach(number -> sorted.add(new PartitionId(topic, number))));
        return sorted;
    }

    static boolean leadsAny(ClusterImage image, int broker) {
        for (PartitionId id : image.partitionsOf(broker)) {
            if (image.partition(id).leader() == broker) {
                return true;
            }
        }
        return false;
    }

    /** R7.30: true for the brokers that may lead that partition. */
    static IntPredicate acceptable(ClusterImage image, OutOfService outOfService, PartitionState state) {
        return acceptableWithout(image, outOfService, state, Set.of());
    }

    private static IntPredicate acceptableWithout(
            ClusterImage image, OutOfService outOfService, PartitionState state, Set<Integer> gone) {
        return id -> !gone.contains(id) && active(image, id) && !outOfService.barsFromLeading(image, state, id);
    }

    static boolean active(ClusterImage image, int id) {
        BrokerState broker = image.broker(id);
        return broker != null && broker.active();
    }

    /** Looks up the election mode of partitions, once per topic: callers pass partitions in topic order. */
    private static final class Modes {
        private final ClusterImage image;
        private TopicId topic;
        private LeaderElection.Mode mode;

        Modes(ClusterImage image) {
            this.image = image;
        }

        LeaderElection.Mode of(PartitionId id) {
            if (!id.topicId().equals(topic)) {
                topic = id.topicId();
                mode = RecoveryStrategy.of(image, id);
            }
            return mode;
        }
    }
}
