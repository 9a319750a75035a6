package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import java.util.function.Consumer;

/** Passes markers to the partitions of this broker. */
public final class LocalMarkers {
    private LocalMarkers() {}

    /**
     * See {@link TransactionWrites#marker}. May be called on any thread; {@code then} runs on the partition's loop.
     */
    public static void write(
            Partitions partitions, PartitionId id, Marker marker, int leaderEpoch, Consumer<ErrorCode> then) {
        PartitionLoop loop = partitions.loopOf(id);
        loop.slices().execute(() -> {
            PartitionHost host = loop.host(id);
            if (host == null) {
                then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            } else {
                host.transactions().marker(marker, leaderEpoch, then);
            }
        });
    }
}
