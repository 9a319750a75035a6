package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs work of a coordinator on the partition loops of its topic, and keeps the leader epochs in which the partitions
 * were loaded. May be called on any thread.
 */
final class StatePartitions {
    /** A leader epoch that no partition ever has. */
    static final int NOT_ELECTED = -1;

    private final String name;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Map<Integer, Integer> loaded = new ConcurrentHashMap<>();

    StatePartitions(String name, Supplier<ClusterImage> image, Partitions partitions) {
        this.name = name;
        this.image = image;
        this.partitions = partitions;
    }

    ClusterImage image() {
        return image.get();
    }

    /** Called when a load starts. Appends use its leader epoch until the next load. */
    void startLoading(int partition, int leaderEpoch) {
        loaded.put(partition, leaderEpoch);
    }

    /** The leader epoch in which the partition's coordinator was loaded; {@link #NOT_ELECTED} if it was not. */
    int loadedEpoch(int partition) {
        return loaded.getOrDefault(partition, NOT_ELECTED);
    }

    /**
     * The leader epoch to append in: the one of the last load, or {@link #NOT_ELECTED} as soon as the metadata has
     * another. So no offset is committed for a topic that was created after the election of the next coordinator, which
     * relies on that (B23).
     */
    int appendEpoch(int partition) {
        int epoch = loadedEpoch(partition);
        TopicState topic = image.get().topic(name);
        PartitionState state = topic == null ? null : topic.partition(partition);
        return state != null && state.leaderEpoch() == epoch ? epoch : NOT_ELECTED;
    }

    /**
     * Runs {@code work} on the partition's loop. If this broker has no replica of the partition, it runs
     * {@code missing} instead, on that loop or on the calling thread.
     */
    void onLoop(int partition, Consumer<PartitionHost> work, Runnable missing) {
        TopicState topic = image.get().topic(name);
        if (topic == null) {
            missing.run();
            return;
        }
        PartitionId id = new PartitionId(topic.id(), partition);
        PartitionLoop loop = partitions.loopOf(id);
        loop.post(() -> {
            PartitionHost host = loop.host(id);
            if (host == null) {
                missing.run();
            } else {
                work.accept(host);
            }
        });
    }

    PartitionLoop loopOf(PartitionHost host) {
        return partitions.loopOf(host.id());
    }
}
