package io.tidemark.broker.core.share;

/**
 * The configuration of a group at one moment (Q4.15).
 *
 * @param locks the most records of a partition that members hold together
 * @param writeTimeoutMs how long an acknowledgement waits for its write
 */
public record ShareLimits(
        int deliveries, int locks, int lockMs, boolean renewable, boolean deadLetters, int writeTimeoutMs) {}
