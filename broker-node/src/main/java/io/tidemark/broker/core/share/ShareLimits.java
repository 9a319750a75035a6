package io.tidemark.broker.core.share;

/**
 * The settings of a share group that {@link SharedPartition} needs. They come with each event, so that a change applies
 * at once (Q4.15).
 *
 * @param deliveries the most deliveries of one record, or {@link #NO_LIMIT}
 * @param locks the most records of a partition that members hold together
 * @param renewable true if members may renew their locks
 * @param deadLetters true if the group has a dead-letter topic
 * @param writeTimeoutMs how long an acknowledgement or a fetch waits for a write
 */
public record ShareLimits(
        int deliveries, int locks, int lockMs, boolean renewable, boolean deadLetters, int writeTimeoutMs) {
    /** No record has this many deliveries, because their count stops at {@link Run#MOST_DELIVERIES}. */
    public static final int NO_LIMIT = Integer.MAX_VALUE;
}
