package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the follower's side of one incremental fetch session (KIP-227): its id and epoch, and the positions that the
 * leader has been sent, with several requests in flight.
 */
final class LeaderSession {
    private static final int SHORTEST_WAIT_MS = 5;

    private int id;
    /** Epoch of the next request; 0 opens a session. */
    private int epoch;
    /** Number of this session; answers to requests of earlier sessions are ignored. */
    private int generation;
    /** Positions as of the last request sent. */
    private final Map<PartitionId, FetchPosition> told = new HashMap<>();
    /**
     * Has an entry for each request in flight but the oldest, in their order. It holds the positions that this request has
     * replaced, with null for a partition that it has added.
     */
    private final Deque<Map<PartitionId, FetchPosition>> replaced = new ArrayDeque<>();
    /** The entry of {@link #replaced} for the next request; null while it is empty. */
    private Map<PartitionId, FetchPosition> toldBefore;

    private final Set<PartitionId> leaving = new LinkedHashSet<>();
    /** True if the leader has no free slot for a session, so that every request names all partitions. */
    private boolean refused;

    int id() {
        return id;
    }

    int epoch() {
        return epoch;
    }

    int generation() {
        return generation;
    }

    /**
     * How long the next request may wait at the leader. One that opens a session does not wait, so that further
     * requests can follow. Without a session, no second request can bring a partition that is paused for a roll or a
     * sync. So a request that lacks a partition waits only as long as no records have come (R4.32).
     *
     * @param partitions the number of partitions that follow this leader
     * @param quietMs the time since the leader last sent records
     */
    int maxWaitMs(int full, int partitions, long quietMs) {
        if (!refused) {
            return epoch == 0 ? 0 : full;
        }
        return size() < partitions ? (int) Math.min(full, Math.max(SHORTEST_WAIT_MS, quietMs)) : full;
    }

    /**
     * True if the leader has confirmed the session, so that a second request may be sent before the first is answered.
     */
    boolean established() {
        return id != 0;
    }

    /** True if the leader keeps no session, so that no second request can end the wait of the first. */
    boolean refused() {
        return refused;
    }

    /** Makes the next request open a new session and name all partitions. */
    void startOver() {
        id = 0;
        epoch = 0;
        generation++;
        told.clear();
        replaced.clear();
        toldBefore = null;
        leaving.clear();
    }

    /** A request with {@link #epoch} is being sent; {@code second} is true if another is in flight. */
    void sent(boolean second) {
        if (second) {
            replaced.add(toldBefore == null ? Map.of() : toldBefore);
        }
        toldBefore = null;
        if (epoch > 0) {
            advance();
        }
    }

    /** The oldest request in flight was answered with this session id; 0 if the leader keeps no session. */
    void answered(int sessionId) {
        refused = sessionId == 0;
        if (refused) {
            startOver();
        } else if (epoch == 0) {
            id = sessionId;
            epoch = 1;
        }
        replaced.poll();
    }

    private void advance() {
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    /**
     * The position that the oldest request in flight has for a partition; null if it does not include the partition.
     */
    FetchPosition asked(PartitionId partition) {
        if (!replaced.isEmpty()) {
            for (Map<PartitionId, FetchPosition> before : replaced) {
                if (before.containsKey(partition)) {
                    return before.get(partition);
                }
            }
        }
        return told.get(partition);
    }

    boolean knows(PartitionId partition, FetchPosition position) {
        return position.equals(told.get(partition));
    }

    /**
     * Adds a position to the next request.
     *
     * @param second true if another request is in flight
     */
    void tell(PartitionId partition, FetchPosition position, boolean second) {
        leaving.remove(partition);
        FetchPosition before = told.put(partition, position);
        if (second) {
            replaces(partition, before);
        }
    }

    private void replaces(PartitionId partition, FetchPosition before) {
        toldBefore = toldBefore == null ? new HashMap<>() : toldBefore;
        toldBefore.put(partition, before);
    }

    /**
     * Like {@link #leave}, for a partition that has no position for the next request. One that fetches ahead still gets
     * the answers to the requests in flight, because they continue its log (B50).
     */
    void pause(PartitionId partition, boolean second) {
        FetchPosition before = told.get(partition);
        if (second && before != null && before.fetchesAhead()) {
            replaces(partition, before);
        }
        leave(partition);
    }

    /**
     * Removes a partition from the session with the next request, if the leader has it and no position is added before
     * then.
     */
    void leave(PartitionId partition) {
        if (told.remove(partition) != null) {
            leaving.add(partition);
        }
    }

    /** Returns the partitions that the next request must remove from the session, and clears them. */
    List<PartitionId> takeLeaving() {
        List<PartitionId> result = new ArrayList<>(leaving);
        leaving.clear();
        return result;
    }

    boolean isEmpty() {
        return told.isEmpty();
    }

    int size() {
        return told.size();
    }
}
