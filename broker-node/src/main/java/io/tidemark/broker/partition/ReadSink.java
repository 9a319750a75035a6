package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.file.Path;
import java.util.List;

/**
 * Receives the result of one read on the partition loop: exactly one of the calls from {@link #read} on. The others
 * precede it.
 */
public interface ReadSink {
    /** Called before the records are passed if waiting for later appends would add nothing to them. */
    default void settled() {}

    /** Called before the records are passed if they had to be loaded from that directory. */
    default void cold(Path directory) {}

    /**
     * Called before an empty result or an error if the records are in the store and not in memory (H16). The returned task
     * runs on the partition loop when the read is worth repeating.
     *
     * @param limit the key of the broker's setting that keeps the records from being loaded; empty if the store is slow
     */
    default Runnable awaitsStore(String limit) {
        return () -> {};
    }

    /** False if the receiver sends only some of the batches to a client, and counts their bytes itself. */
    default boolean sendsAll() {
        return true;
    }

    /**
     * Asked before records are loaded from the disk or the store, or charged to a replication quota. A receiver that
     * may have no room for them returns true, and gets an empty result.
     */
    default boolean declinesCostlyRead() {
        return false;
    }

    /** Called before an empty result if the next batch exceeds the limit of the read. */
    default void batchTooLarge() {}

    /** False for a read that no client has asked for, which the metrics of fetches leave out. */
    default boolean isFetch() {
        return true;
    }

    /** Called before records are passed, with the offset that follows them. */
    default void endsAt(long nextOffset) {}

    /** Called first if a follower's read begins at this offset, behind the records that are on their way or unsynced (RK11, B50). */
    default void continuesAt(long offset) {}

    /** Called before {@link #read} if another replica reads a compacted log. */
    default void compacted(CompactedTo told) {}

    /** Called before {@link #read} if a follower outside the ISR gets records, with the bytes of the log that follow them. */
    default void backlog(long bytes) {}

    /**
     * Receives records of which none must be dropped. A receiver implements either this method or, if it may read with
     * read_committed, {@link #readCommitted}.
     *
     * @param slice whole batches, which the receiver must release; null if there is nothing to read now
     * @param more true if there are more readable records behind those returned
     */
    default void read(FileSlice slice, boolean more, long highWatermark, long stableOffset, long logStart) {
        readCommitted(slice, more, highWatermark, stableOffset, logStart, List.of());
    }

    /**
     * Takes the place of {@link #read} if the consumer reads with read_committed and must drop records.
     *
     * @param aborted the aborted transactions that overlap the slice (T3.12)
     */
    default void readCommitted(
            FileSlice slice,
            boolean more,
            long highWatermark,
            long stableOffset,
            long logStart,
            List<AbortedTransaction> aborted) {
        throw new IllegalStateException("this reader does not read with read_committed");
    }

    void diverges(int epoch, long endOffset, long highWatermark, long logStart);

    /**
     * The consumer should fetch from this replica, which is nearer to it (R4.40). Only called for consumers that send
     * their rack.
     */
    default void elsewhere(int replica, long highWatermark, long logStart) {
        throw new IllegalStateException("this reader does not say where it stands");
    }

    void refused(ErrorCode error, long highWatermark, long logStart);
}
