package io.tidemark.broker.storage.log;

/**
 * The result of one round of compaction, which {@link CleanedLog} takes once all new segments are in place (G1.54).
 *
 * @param end the offset below which it has compacted the log
 * @param settled true if the log is settled up to there, as {@link Settling} explains (G1.30)
 * @param left the tombstones and markers that stay; null if the round did not count them
 * @param unreadable the offset of the last batch that was too large to unpack; -1 if there was none
 */
public record RoundResult(long end, boolean settled, Removables left, long unreadable) {}
