/**
 * Handles the requests about producer ids and transactions: translates them for the coordinators in
 * {@link io.tidemark.broker.coordinator.transaction} and for the partitions. TxnOffsetCommit is a request about groups.
 */
package io.tidemark.broker.api.transactions;
