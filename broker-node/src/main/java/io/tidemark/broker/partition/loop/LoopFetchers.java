package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.Fetchers;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.model.MonoTime;
import java.util.List;

/** The fetchers of one loop, as the loop itself uses them. Called on the partition loop only. */
public interface LoopFetchers extends Fetchers {
    /** Sends the fetches that are due, for all loops that share these. Everything that was appended in this turn is written by now. */
    void endOfTurn(MonoTime now);

    /** Fetches in the sessions of {@code first}, which belongs to the first loop of this thread. */
    default void shareWith(LoopFetchers first) {}

    /** Takes this loop's partitions out of their sessions, until the next {@link #shareWith}. */
    default void withdraw() {}

    /** What was fetched, by leader. */
    default List<FetchedFrom> fetchedFrom() {
        return List.of();
    }

    /**
     * The latest time for the next {@link #endOfTurn}, monotonic milliseconds; {@link Long#MAX_VALUE} if there is none.
     */
    long nextDeadlineMs();
}
