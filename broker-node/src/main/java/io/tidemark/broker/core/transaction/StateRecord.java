package io.tidemark.broker.core.transaction;

/**
 * One record of {@code __transaction_state}.
 *
 * @param transaction null for a tombstone
 * @param idAfterLoss the {@link Coordinator.Loaded#lastLoss} of the coordinator that gave out the producer id. All
 *     epochs of that id are in the log until there is another loss (T2.29)
 */
public record StateRecord(long offset, String id, Transaction transaction, int idAfterLoss) {
    /** Stands for the epoch of a loss if none is known. */
    public static final int NO_LOSS = -1;

    public StateRecord(long offset, String id, Transaction transaction) {
        this(offset, id, transaction, NO_LOSS);
    }
}
