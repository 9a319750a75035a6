package io.tidemark.broker.sim;

import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.core.ControllerSettings;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;

/**
 * Tells what the operator sets about the copies of its topics. With {@link Setting#UNSET_COPIES} that is nothing, and this
 * class checks the product's choices against the numbers of the manual.
 */
record UnsetCopies(Simulation sim) {
    private static final int PROMISED = 3;

    private boolean minIsrIsUnset() {
        return sim.plan().get(Setting.UNSET_COPIES) == 1;
    }

    /** True if the product chooses the replicas. Two sites need four, which somebody must ask for. */
    boolean replicasAreUnset() {
        return minIsrIsUnset() && !sim.sites().areWanted();
    }

    /** Returns the settings that give a topic its min ISR. */
    Map<String, String> minIsr() {
        return minIsrIsUnset()
                ? Map.of()
                : Map.of(ClusterImage.MIN_ISR_KEY, String.valueOf(sim.profile().minIsr()));
    }

    /** Returns the replication factor in a client's request; -1 for none. */
    int replicas() {
        return replicasAreUnset() ? -1 : sim.replicas();
    }

    /** Returns an internal topic as a broker asks for it. */
    QuorumCommand.NewTopic internal(String name, int partitions, Map<String, String> settings) {
        return new QuorumCommand.NewTopic(
                name,
                partitions,
                replicasAreUnset() ? DefaultReplicas.in(sim.controllers().newest()) : sim.replicas(),
                List.of(),
                settings);
    }

    /** The file turns undo off, because only a {@link Caretaker} restores topics. That one turns it on by a request. */
    ControllerSettings ofController(int id) {
        return new ControllerSettings(
                sim.clusterId(),
                1,
                PROMISED,
                ControllerSettings.MAX_PARTITIONS_PER_REQUEST,
                true,
                false,
                minIsrIsUnset() ? new ControllerSettings.File(id, Map.of(Deletion.RETENTION, "0")) : null);
    }

    /** Returns the file that a broker registers. Internal topics grow only if the controllers know these files. */
    FileDefaults ofBroker() {
        return minIsrIsUnset() ? new FileDefaults(true, Map.of()) : FileDefaults.UNKNOWN;
    }

    /** Returns when a broker first starts, in microseconds. The late ones join one by one while the clients write. */
    long joinsAt(int broker) {
        int late = replicasAreUnset() ? sim.plan().get(Setting.LATE_BROKERS) : 0;
        int place = broker - Math.max(1, sim.profile().brokers() - late);
        return place <= 0 ? 0 : (3_000 + (long) place * sim.plan().get(Setting.JOIN_MS)) * 1_000;
    }

    // ---- checks ----

    /** True while some partition has, or a new one may get, too few replicas to outlive the loss of a machine. */
    boolean areTooFew() {
        ClusterImage image = sim.controllers().newest();
        return replicasAreUnset()
                && (image.brokers().size() < PROMISED
                        || Streams.stream(image.allTopics())
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(state -> settled(state) < PROMISED));
    }

    private static int settled(PartitionState state) {
        return state.replicas().size() - state.adding().size();
    }

    /** Checks a new state of a partition. The old one is null for a new partition. */
    void changed(PartitionState old, PartitionState state, ClusterImage image) {
        if (!minIsrIsUnset()) {
            return;
        }
        String topic = image.anyTopic(state.id().topicId()).name();
        int promised = settled(state) >= PROMISED ? 2 : 1;
        if (image.topicConfig(topic, ClusterImage.MIN_ISR_KEY) == null && state.minIsr() != promised) {
            throw new Violation(
                    "default min ISR",
                    topic + " " + state + " of " + state.replicas() + " has a min ISR of " + state.minIsr());
        } else if (old != null && settled(state) < Math.min(PROMISED, settled(old))) {
            throw new Violation("growth", topic + " " + state + " has lost one of the replicas " + old.replicas());
        }
        Multiset<String> seen = sim.checks().care.seen;
        if (old == null) {
            seen.add("a partition begins with " + settled(state) + " replicas and no min ISR");
        } else if (settled(old) < PROMISED && settled(state) == PROMISED) {
            seen.add((Topic.isInternal(topic) ? "an internal" : "a client's") + " partition grows to three replicas");
        } else if (settled(old) < PROMISED
                && state.replicas().size() < old.replicas().size()) {
            seen.add("a step of growth is taken back");
        }
    }

    /** Returns what a partition lacks when all brokers run; null if nothing. A deleted topic grows only after its restore. */
    String missing(PartitionState state) {
        boolean deleted = sim.controllers().newest().topic(state.id().topicId()) == null;
        return replicasAreUnset() && !deleted && state.replicas().size() != PROMISED
                ? "it has not three replicas"
                : null;
    }
}
