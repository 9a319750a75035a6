package io.tidemark.model.metadata;

import io.tidemark.model.Check;
import io.tidemark.model.TopicId;
import java.util.Optional;
import org.organicdesign.fp.collections.ImList;
import org.organicdesign.fp.collections.PersistentVector;

/** One topic with its partitions 0..n-1. Immutable. */
public record TopicState(String name, TopicId id, ImList<PartitionState> partitions) {

    static TopicState created(String name, TopicId id) {
        return new TopicState(name, id, PersistentVector.empty());
    }

    /** True if no client sees the topic: it was deleted and can be restored, or a restore from a backup fills it. */
    public boolean hidden() {
        return HiddenName.is(name);
    }

    /** True while the topic takes its batches from a source (M1). */
    public boolean copied() {
        return mode() == CopyState.Mode.COPIED;
    }

    public CopyState.Mode mode() {
        return partitions.isEmpty()
                ? CopyState.Mode.WRITABLE
                : partitions.get(0).copy().mode();
    }

    /** True if the topic was deleted, and can be restored. */
    public boolean deleted() {
        return hidden() && !copied();
    }

    /** Returns the replication factor that {@code tidemark apply} has set, while the controllers add replicas to reach it. */
    public Optional<Integer> growsTo(ClusterImage image) {
        return Optional.ofNullable(image.configs(ConfigResource.REPLICAS).get(id.toString()))
                .map(Integer::valueOf)
                .filter(wanted -> partitions.stream().anyMatch(state -> state.targetReplicas() < wanted))
                .filter(wanted -> partitions.stream()
                        .allMatch(state -> state.targetReplicas() == wanted
                                || (state.targetReplicas() < wanted
                                        && !state.placing().pinned())));
    }

    /** Grows with every leader epoch that a partition begins. */
    public long epochSum() {
        return partitions.stream().mapToLong(PartitionState::leaderEpoch).sum();
    }

    /** The partition with that number, or null. */
    public PartitionState partition(int number) {
        return number >= 0 && number < partitions.size() ? partitions.get(number) : null;
    }

    TopicState with(PartitionState state) {
        int number = state.id().partition();
        Check.that(
                number <= partitions.size(),
                "partitions of %s come in order: %d after %d",
                name,
                number,
                partitions.size());
        return new TopicState(
                name, id, number == partitions.size() ? partitions.append(state) : partitions.replace(number, state));
    }
}
