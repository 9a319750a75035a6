package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the partitions that were taken from isolated or slow leaders within the last minute, so that two brokers that
 * cannot reach each other do not pass a partition back and forth (B13, B25). Only the active controller has this memory; the
 * next one starts without it.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class LeadersMoved {
    static final long MINUTE_MS = 60_000;

    /** Oldest first. */
    private final Map<PartitionId, MonoTime> moves = new LinkedHashMap<>();

    /** Records the partitions that the decision moved, and drops those older than a minute. */
    public void decided(Decision decision, MonoTime now) {
        moves.values().removeIf(at -> now.since(at) >= MINUTE_MS);
        for (PartitionId id : decision.isolated()) {
            moves.remove(id);
            moves.put(id, now);
        }
    }

    public boolean lately(PartitionId id, MonoTime now) {
        MonoTime at = moves.get(id);
        return at != null && now.since(at) < MINUTE_MS;
    }
}
