package io.tidemark.broker.core.transaction;

/**
 * One record of {@code __transaction_state}.
 *
 * @param transaction null for a tombstone
 */
public record StateRecord(long offset, String id, Transaction transaction) {}
