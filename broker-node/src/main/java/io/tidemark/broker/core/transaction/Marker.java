package io.tidemark.broker.core.transaction;

/**
 * Ends a transaction in one partition.
 *
 * @param newClient true if the epoch is that of the next transaction, so that the marker ends only lower epochs (T0.5)
 * @param decisionOffset the offset of the Prepare record in {@code __transaction_state}, which tells the transactions
 *     of one epoch apart (T0.6); {@link #NO_DECISION} if the marker comes from no coordinator
 */
public record Marker(Producer producer, boolean commit, int coordinatorEpoch, boolean newClient, long decisionOffset) {
    public static final long NO_DECISION = -1;

    /** The protocol's {@code TransactionVersion} of new clients. */
    public static final byte NEW_CLIENT_VERSION = 2;

    public boolean fromCoordinator() {
        return decisionOffset != NO_DECISION;
    }

    /** True if the marker ends an open transaction of this producer epoch. */
    boolean ends(short epoch) {
        return newClient ? epoch < producer.epoch() : epoch <= producer.epoch();
    }

    /** The producer epoch of the records that the marker commits. */
    int committedEpoch() {
        return newClient ? producer.epoch() - 1 : producer.epoch();
    }

    /** The protocol's {@code TransactionVersion}. */
    public byte version() {
        return newClient ? NEW_CLIENT_VERSION : 0;
    }
}
