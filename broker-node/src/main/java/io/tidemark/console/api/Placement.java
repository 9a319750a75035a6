package io.tidemark.console.api;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.tidemark.console.http.Refusal;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.status.ClusterStatus;
import io.tidemark.quorum.status.Diagnosis;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The leader, replicas, ISR and health of one partition, as the console's API returns them.
 *
 * @param leader null if there is none
 */
public record Placement(
        Integer leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> elr,
        int minIsr,
        Health health) {
    /** From the worst to the best. */
    public enum Health {
        OFFLINE,
        UNDER_MIN_ISR,
        UNDER_REPLICATED,
        MOVING,
        HEALTHY;

        static Health of(PartitionState state) {
            if (!state.hasLeader() || state.underMinIsr()) {
                return state.hasLeader() ? UNDER_MIN_ISR : OFFLINE;
            }
            return new ClusterStatus.Partition("", state).underReplicated()
                    ? UNDER_REPLICATED
                    : state.reassigning() ? MOVING : HEALTHY;
        }
    }

    /** Counts partitions. Each is in one of the groups at most. */
    public record Counts(int all, int offline, int underMinIsr, int underReplicated, int moving) {
        /** Returns a problem without names if some of these partitions are not in sync. */
        Optional<Diagnosis.Line> ofHiddenTopics() {
            return offline + underMinIsr + underReplicated == 0
                    ? Optional.empty()
                    : Optional.of(Diagnosis.Line.of(
                            "in topics that you may not describe, " + offline + " of "
                                    + Quantities.count(all, "partition")
                                    + " have no leader, " + underMinIsr + " are under min ISR, and " + underReplicated
                                    + " are under-replicated",
                            offline + underMinIsr > 0,
                            null));
        }

        /** Unlike the component of that name, this also counts the partitions that are not in sync. */
        static int moving(Collection<TopicState> topics) {
            return (int) topics.stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(PartitionState::reassigning)
                    .count();
        }

        static Counts of(Collection<TopicState> topics) {
            Multiset<Health> found = EnumMultiset.create(Health.class);
            topics.forEach(topic -> topic.partitions().forEach(state -> found.add(Health.of(state))));
            return new Counts(
                    found.size(),
                    found.count(Health.OFFLINE),
                    found.count(Health.UNDER_MIN_ISR),
                    found.count(Health.UNDER_REPLICATED),
                    found.count(Health.MOVING));
        }
    }

    static Placement of(PartitionState state) {
        return new Placement(
                state.hasLeader() ? state.leader() : null,
                state.leaderEpoch(),
                state.replicas(),
                state.isr(),
                state.elr(),
                state.minIsr(),
                Health.of(state));
    }

    /** Throws a Refusal if the topic has no such partition. */
    static PartitionState find(TopicState topic, long partition) {
        if (partition < 0 || partition >= topic.partitions().size()) {
            throw new Refusal(
                    404,
                    "the topic " + topic.name() + " has the partitions 0 to "
                            + (topic.partitions().size() - 1));
        }
        return topic.partition((int) partition);
    }

    static List<Integer> numbers(TopicState topic) {
        return IntStream.range(0, topic.partitions().size()).boxed().toList();
    }
}
