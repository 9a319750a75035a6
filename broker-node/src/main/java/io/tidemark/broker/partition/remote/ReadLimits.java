package io.tidemark.broker.partition.remote;

import io.tidemark.broker.core.tier.ReadAhead;

/**
 * The sizes and times of cold reads. Tests and the simulation choose small ones.
 *
 * @param mostGets the calls that may be under way; read-ahead uses half of them
 * @param patienceMs for this long a block waits for its reader unless another needs the room, and a reader for its
 *     block (H17, H19)
 * @param retryMs the pause after a failed call, and the time that a reader has to come back for a block in a full cache
 */
public record ReadLimits(long cacheBytes, ReadAhead.Window ahead, int mostGets, long patienceMs, long retryMs) {
    /** The cache takes at most a quarter of the heap, and one reader's read-ahead at most a quarter of the cache. */
    public static ReadLimits standard(long cacheBytes, long heapBytes, int mostGets) {
        long bytes = Math.min(cacheBytes, heapBytes / 4);
        long ahead = Math.min(32 << 20, bytes / 4);
        return new ReadLimits(bytes, new ReadAhead.Window(ahead, ahead / 4), mostGets, 30_000, 1_000);
    }
}
