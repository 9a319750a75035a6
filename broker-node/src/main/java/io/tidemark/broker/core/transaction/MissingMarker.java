package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;

/**
 * A partition that has not acknowledged its marker yet (T0.15).
 *
 * @param leader -1 if the partition has none
 * @param lastError of the last attempt that failed; NONE if none has
 */
public record MissingMarker(TransactionPartition partition, int leader, ErrorCode lastError) {}
