package io.tidemark.broker.explore;

import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;

/** An event at one broker. */
sealed interface Input {
    /** Starts a process on this log, registered under this epoch; the first input of every broker. */
    record Start(int id, long epoch, RecordLog log, long mark, boolean synced, boolean ahead) implements Input {}

    /** The broker applies metadata up to this image. */
    record Learn(int image) implements Input {}

    /**
     * A follower's fetch arrives.
     *
     * @param epoch broker epoch of the follower that sent it
     * @param late true if it comes in a session of its own, after later fetches
     */
    record Serve(int follower, long epoch, FetchPosition position, boolean late) implements Input {}

    /** The answer to the current fetch, with the epochs of its records. */
    record Receive(
            int leaderEpoch, long offset, ErrorCode error, EpochAndOffset diverging, long mark, List<Integer> records)
            implements Input {
        public Receive {
            records = List.copyOf(records);
        }
    }

    /** One record with acks=1. */
    record Append() implements Input {}

    /** A tool sends the {@link Source} from the end of the log up to this offset. */
    record Fill(int to) implements Input {}

    /** A sync of all written records returns. */
    record Sync() implements Input {}

    /** The leader finds this replica slow. */
    record Slow(int replica) implements Input {}

    /** A deadline may have passed. */
    record Tick() implements Input {}

    /** No follower fetches for longer than the lag limit. */
    record Lapse() implements Input {}

    /** The controllers answer a proposal, or the attempt ends without an answer. */
    record Answered(ReplicaEvent event) implements Input {}
}
