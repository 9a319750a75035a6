package io.tidemark.broker.partition;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.model.metadata.ErrorCode;
import java.util.function.Consumer;

/**
 * Connects the partitions of one loop with the transaction coordinators and the group coordinator. Called on the
 * partition loop only; callbacks run there too, exactly once, and possibly before the method returns.
 */
public interface TransactionLinks {
    TransactionSettings settings();

    /** The timestamp for markers, milliseconds since 1970. */
    long wallClockMs();

    /** The epoch of a producer id's coordinator in this broker's metadata (T0.7); -1 if there is no coordinator. */
    int coordinatorEpoch(long producerId);

    /** Sends a leader's question to the coordinator. */
    void ask(Request request, Consumer<Answer> then);

    /** True if the group coordinator keeps its state in this topic, and so must write its markers (T3.8). */
    boolean holdsGroups(String topic);

    /** Passes a marker to the group coordinator. {@code then} receives NONE once the marker is replicated (T5.2). */
    void endOffsetCommits(int partition, Marker marker, Consumer<ErrorCode> then);
}
