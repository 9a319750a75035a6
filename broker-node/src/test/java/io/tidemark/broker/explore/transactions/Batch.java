package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.Producer;

/**
 * The batch that a transaction writes to each of its partitions. It also names the transaction for the checks.
 *
 * @param ordinal the number of earlier transactions with the same producer epoch
 * @param partitions the transaction writes to this many partitions, from 0 on
 */
record Batch(Producer producer, int ordinal, int partitions) {
    @Override
    public String toString() {
        return "transaction " + ordinal + " of " + producer;
    }
}
