package io.tidemark.broker.partition;

/**
 * The facts about a transactional write that are in the request and not in the batch.
 *
 * @param newClient true if the leader adds the partition to the transaction, false if the client has done so (T3.3)
 * @param deadlineMs monotonic milliseconds
 */
public record TransactionalWrite(String transactionalId, boolean newClient, long deadlineMs) {}
