package io.tidemark.broker.net.mirror;

import com.google.common.collect.Sets;
import io.tidemark.broker.net.peer.PeerResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the responses of a source in memory until their partitions have written them. One partition that waits for its disk
 * holds a whole response, so fetches must pause while these are too many. Called on the loop only.
 */
final class HeldResponses {
    private static final long MOST_BYTES = 32 << 20;

    private final Map<SourcePartition, PeerResponse> held = new LinkedHashMap<>();

    /** Retains the response, and returns the task that releases it. */
    Runnable hold(SourcePartition partition, PeerResponse response) {
        response.retainFrame();
        held.put(partition, response);
        return () -> {
            held.remove(partition, response);
            response.releaseFrame();
        };
    }

    /** Stops counting a partition that has left. On a failed disk it may never release its response. */
    void forget(SourcePartition partition) {
        held.remove(partition);
    }

    /**
     * @param tight true if the mirrors of all loops have nearly used up their memory; one held response is too many
     *     then
     */
    boolean tooMany(boolean tight) {
        Set<PeerResponse> distinct = Sets.newIdentityHashSet();
        distinct.addAll(held.values());
        return distinct.stream().mapToLong(PeerResponse::heldBytes).sum() > (tight ? 0 : MOST_BYTES);
    }
}
