package io.tidemark.broker.coordinator.state;

import io.tidemark.model.metadata.ClusterImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/**
 * Adapts one of Kafka's coordinators to a {@link HostedCoordinator}. Kafka gives them no common interface.
 *
 * @param <C> the interface of the coordinator
 */
public interface CoordinatorKind<C> {
    /** Passes the records of one load to the coordinator, on one thread at a time. */
    interface Replay {
        void apply(Record record, long producerId, short producerEpoch);

        default void marker(long producerId, boolean commit) {}

        /** May block. An exception fails the load. */
        default void ended() {}
    }

    String topic();

    /** The bytes to read at a time during a load. */
    int loadBytes();

    /** Returns a running coordinator that spreads its state over that many partitions. */
    C start(CoordinatorLoader<CoordinatorRecord> loader, PartitionWriter writer, int partitions);

    Replay replay(TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback);

    /** Receives each batch that the coordinator has appended, on its thread. Must not throw: the log has the batch. */
    default void appended(int partition, MemoryRecords records) {}

    /**
     * Called when a leader epoch of this broker begins or ends. Within one epoch a failed load repeats the election.
     */
    default void leads(int partition, boolean leads) {}

    void elect(C coordinator, int partition, int leaderEpoch);

    /** Must drop the partition whatever its epoch is, so that the next election always starts a load. */
    void resign(C coordinator, int partition);

    /** True if the state belongs to topic ids and not to names, so that it can stay until a deleted topic is purged. */
    default boolean keepsHiddenTopics() {
        return false;
    }

    /**
     * Saves the state that {@link #tell} is about to remove. May block. Returns false if only a new load can save it.
     *
     * @param told the last image that the coordinator has applied
     */
    default boolean beforeTelling(C coordinator, ClusterImage told, ClusterImage newer) {
        return true;
    }

    /** May block. */
    default void afterTelling(C coordinator, ClusterImage told, ClusterImage newer) {}

    /** Passes new metadata to the coordinator. May block until that has removed the state of deleted topics. */
    void tell(C coordinator, MetadataDelta delta, MetadataImage image);

    void stop(C coordinator);
}
