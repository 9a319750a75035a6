package io.tidemark.broker.controllers.link;

/**
 * Computes the backoff for commands and heartbeats to the controllers. It stays short for as long as an election
 * usually takes, and then grows up to a limit.
 */
final class RetryDelay {
    private static final int QUICK_RETRIES = 100;
    private static final int RETRIES_PER_STEP = 10;
    private static final long LONGEST_MS = 250;

    private RetryDelay() {}

    /** @param failures attempts that have failed in a row */
    static long ms(long firstMs, long failures) {
        long steps = Math.max(0, failures - QUICK_RETRIES) / RETRIES_PER_STEP;
        return Math.max(firstMs, Math.min(LONGEST_MS, firstMs * (1 + steps)));
    }
}
