package io.tidemark.broker.storage.log;

import java.io.IOException;

/**
 * Lets the data directory act before a log changes in a way that its checkpoints must know of. Above all, no checkpoint
 * may refer to bytes that a truncation has removed or replaced.
 */
@FunctionalInterface
public interface CheckpointGuard {
    /**
     * Lowers the stored recovery point to at most {@code recoveryPoint}, and the stored high watermark and log
     * start offset to at most {@code end}. Durable on return.
     */
    void beforeCut(long recoveryPoint, long end) throws IOException;

    /** Called when recovery is about to remove bytes that were written, or finds that such bytes are missing. */
    default void beforeLoss() throws IOException {}

    /** Called before the log gets a {@link LogBase}, which earlier versions would ignore. Durable on return. */
    default void beforeBase() throws IOException {}

    /**
     * Called before the log may get its first record, and perhaps again later. From then on a start must notice the
     * loss of the whole folder (B1). Durable on return.
     */
    default void beforeRecords() throws IOException {}

    /** Returns a stamp that no folder has had; {@link StampNote#NONE} if no journal can serve the log. Does not block. */
    default long newStamp() {
        return StampNote.NONE;
    }

    /** Called before a flushed log changes its stamp, so that no start brings the old one back. Durable on return. */
    default void beforeNewStamp() throws IOException {}
}
