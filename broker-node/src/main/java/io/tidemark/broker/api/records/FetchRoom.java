package io.tidemark.broker.api.records;

import io.tidemark.broker.core.replica.FetchSession;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the partitions that can add nothing more to the response of one fetch, and decides whether waiting for the
 * client's minimum of bytes can still help (R4.20). A response has whole batches only, so it is rarely as large as its
 * limits. Used on the connection's loop only.
 */
final class FetchRoom {
    /** The bytes that each full partition leaves of its limit. */
    private final Map<FetchSession.Partition, Integer> unused = new HashMap<>();

    private long unusedBytes;
    private boolean settled;

    /** Notes that the next batch of the partition does not fit into the {@code left} bytes of its limit. */
    void full(FetchSession.Partition partition, int left) {
        forget(partition);
        unused.put(partition, Math.max(0, left));
        unusedBytes += Math.max(0, left);
    }

    /** Notes that a partition has a backlog that no later append adds to. As on Kafka, its reader does not wait. */
    void settled() {
        settled = true;
    }

    /** Called before a partition is read again. */
    void forget(FetchSession.Partition partition) {
        Integer left = unused.remove(partition);
        unusedBytes -= left == null ? 0 : left;
    }

    /**
     * True if a response with that many bytes is to be sent although it has fewer than the minimum.
     *
     * @param wanted the minimum of the request, or its maximum if that is lower
     * @param partitions the number of partitions in the session
     */
    boolean exhausted(int bytes, int wanted, int partitions) {
        return bytes > 0 && (settled || unused.size() >= partitions || bytes + unusedBytes >= wanted);
    }
}
