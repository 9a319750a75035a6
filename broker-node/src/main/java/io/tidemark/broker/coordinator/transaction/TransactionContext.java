package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * The parts of a broker that transactions need. All of them may be called on any thread.
 *
 * @param listener the name of the inter-broker listener
 * @param loadBytes bytes to read at a time while a coordinator is loaded
 * @param image returns the image that this broker has applied
 * @param createStateTopic starts the creation of {@code __transaction_state}; must not block
 * @param peers opens a connection from a loop to another broker
 * @param wallClock milliseconds since 1970
 * @param newestConnection the number of the newest connection to this broker
 */
public record TransactionContext(
        int brokerId,
        String listener,
        TransactionSettings settings,
        int loadBytes,
        Supplier<ClusterImage> image,
        Partitions partitions,
        ProducerIdSource producerIds,
        Consumer<ClusterImage> createStateTopic,
        GroupMarkers groups,
        BiFunction<PartitionLoop, Endpoint, PeerLink> peers,
        LongSupplier wallClock,
        Supplier<TrustedTime> trusted,
        LongSupplier newestConnection) {

    /** The topic in which the coordinators keep their state. */
    public static final String TOPIC = Topic.TRANSACTION_STATE_TOPIC_NAME;

    /** Passes markers to the group coordinator (T5.2). */
    @FunctionalInterface
    public interface GroupMarkers {
        /** Must not block. {@code then} receives NONE once the marker is replicated; it may run on any thread. */
        void end(int partition, Marker marker, Consumer<ErrorCode> then);
    }

    /** T2.1: the partition whose leader coordinates a transactional id; null if the topic does not exist. */
    PartitionState partitionOf(String transactionalId) {
        return partitionAt(Utils.abs(transactionalId.hashCode()));
    }

    /** T0.7: the partition whose leader coordinates a producer id; null if the topic does not exist. */
    public PartitionState partitionOf(long producerId) {
        return partitionAt(producerId);
    }

    PartitionState partitionOf(Request request) {
        return request instanceof Request.Inquire
                ? partitionOf(request.producer().id())
                : partitionOf(request.id());
    }

    private PartitionState partitionAt(long number) {
        TopicState topic = image.get().topic(TOPIC);
        return topic == null || topic.partitions().isEmpty()
                ? null
                : topic.partition(Math.floorMod(number, topic.partitions().size()));
    }

    TransactionSettings settingsOfCoordinator() {
        TopicState topic = image.get().topic(TOPIC);
        return settings.dividedAmong(
                topic == null ? 1 : Math.max(1, topic.partitions().size()));
    }

    /** The time from which the ages of loaded ids and transactions follow. Without one, they count from the load (R3.18). */
    WallTime timeOfLoad() {
        return new WallTime(trusted.get().judging(settings.idExpirationMs()));
    }

    WallTime wallTime() {
        return new WallTime(wallClock.getAsLong());
    }
}
