package io.tidemark.broker.storage.io;

/**
 * A transaction that an ABORT marker has ended (T3.12).
 *
 * @param firstOffset the base offset of its first batch
 * @param stableOffset no transaction that is aborted later in the log begins below this offset
 * @param previousMarker the marker offset of the aborted transaction before this one, -1 if there is none. It lets a
 *     reader of the index notice that entries are missing.
 */
public record AbortedTransaction(
        long producerId, long firstOffset, long markerOffset, long stableOffset, long previousMarker) {}
