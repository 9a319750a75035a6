package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;

/** A replica's answer to a {@link Fetch}: whether and up to where the reader may read. */
public sealed interface ReadVerdict {
    /**
     * The reader may read from its offset up to {@code limit}, exclusive.
     *
     * @param mayWait true for a follower outside the ISR, whose fetches may be throttled (R4.23)
     */
    record Allowed(long limit, long highWatermark, long stableOffset, long logStart, boolean mayWait)
            implements ReadVerdict {}

    /** The follower may read, but the records up to {@code from} are on their way to it (RK11), or wait for its sync (B50). */
    record Continues(long from, Allowed allowed) implements ReadVerdict {}

    /** The reader's log diverges from this one (R4.5). */
    record Diverges(int epoch, long endOffset, long highWatermark, long logStart) implements ReadVerdict {}

    /** The reader should fetch from that replica, which is nearer (R4.40). */
    record Elsewhere(int replica, long highWatermark, long logStart) implements ReadVerdict {}

    /** The high watermark and the log start are -1 unless the offset is out of range. */
    record Refused(ErrorCode error, long highWatermark, long logStart) implements ReadVerdict {
        Refused(ErrorCode error) {
            this(error, -1, -1);
        }
    }
}
