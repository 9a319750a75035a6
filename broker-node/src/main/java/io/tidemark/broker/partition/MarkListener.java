package io.tidemark.broker.partition;

/**
 * Receives the high watermark of one partition while this broker leads it in one leader epoch, or in several
 * without a break. So it only learns of records that belong to the log of that time. Called on the partition loop only; must not block.
 */
public interface MarkListener {
    /** Called once at the start, and whenever the high watermark moves. */
    void reached(long highWatermark);

    /**
     * Called if this broker does not lead in that time, or no longer does, or if the partition was removed or has
     * failed. No other call follows.
     */
    void retired();
}
