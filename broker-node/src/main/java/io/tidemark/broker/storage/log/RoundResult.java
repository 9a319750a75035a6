package io.tidemark.broker.storage.log;

/**
 * The result of a round whose swaps are all completed (G1.54).
 *
 * @param end the offset below which it has compacted the log
 * @param settled true if the log is settled up to there (G1.30)
 * @param left null if the round did not count tombstones and markers
 * @param unreadable the offset of the last batch that was too large to unpack; -1 if there was none
 */
public record RoundResult(long end, boolean settled, Removables left, long unreadable) {}
