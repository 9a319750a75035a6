package io.tidemark.broker.core.transaction;

/**
 * The limits and intervals of transactions, in milliseconds (T1.4).
 *
 * @param maxTimeoutMs the longest timeout that a producer may ask for
 * @param idExpirationMs an unused transactional id is forgotten after this time
 * @param idExpirationCheckMs time between two searches for such ids
 * @param retryMs a leader's first pause before it asks a coordinator again; doubles up to {@code maxRetryMs}
 * @param mostIds a coordinator takes no new transactional id beyond this number (B45)
 */
public record TransactionSettings(
        int maxTimeoutMs, long idExpirationMs, long idExpirationCheckMs, int retryMs, int maxRetryMs, long mostIds) {

    public static final TransactionSettings DEFAULTS =
            new TransactionSettings(900_000, 604_800_000, 3_600_000, 20, 100, Long.MAX_VALUE);

    /** T0.2: the longest time for which a request waits for the end of the transaction before it. */
    public static final long PATIENCE_MS = 5_000;

    /** Returns the settings for one of so many coordinators. One broker may have to run them all. */
    public TransactionSettings dividedAmong(int coordinators) {
        return new TransactionSettings(
                maxTimeoutMs, idExpirationMs, idExpirationCheckMs, retryMs, maxRetryMs, mostIds / coordinators);
    }
}
