package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.model.PartitionId;
import java.util.function.Consumer;

/** Fetches from the leaders for the follower partitions of one loop. Called on the partition loop only. */
public interface Fetchers {
    /**
     * Fetches {@code partition} from this leader from now on. Asks the partition for its position before each fetch.
     */
    void start(FollowingPartition partition, int leader, int leaderEpoch);

    void stop(FollowingPartition partition);

    /** Asks the leader for the start and end of its log, and passes them to {@code partition} (R6.35). */
    void askLeaderOffsets(FollowingPartition partition, int leaderEpoch);

    /**
     * Asks another replica for its committed batches from {@code offset} on. The fetch does not count as the position of
     * this replica. {@code then} is called on this loop, with null if that replica cannot serve the offset now.
     */
    void copy(PartitionId partition, int replica, int leaderEpoch, long offset, Consumer<Copy> then);

    /**
     * Compares a log that has left this broker with the leader's, if {@code departure} asks for that (B27).
     * {@code then} is called on this loop, perhaps at once, with the records to keep; with null if there are none.
     */
    void compare(PartitionId partition, DepartingLog departure, Consumer<Effect.SetAside> then);

    /** Called when {@code partition} may fetch from another position, or may fetch again. */
    void positionMoved(FollowingPartition partition);
}
