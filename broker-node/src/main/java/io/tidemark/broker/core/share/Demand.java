package io.tidemark.broker.core.share;

/**
 * The number of records that a member asks of one partition in a ShareFetch, and its acquire mode (Q4.4).
 *
 * @param rangeSize the answer names ranges of about this many records
 * @param exact true for record_limit; false for batch_optimized, which takes the last batch whole
 */
public record Demand(int records, int rangeSize, boolean exact) {}
