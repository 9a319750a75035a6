package io.tidemark.broker.core.replica;

/**
 * The position of a follower's next fetch. The offset is also the acknowledgement: everything below it is written here
 * (B22).
 *
 * @param lastFetchedEpoch epoch of the record before {@code offset}, -1 for an empty log
 * @param settledTo the settled offset of the log (G1.31)
 */
public record FetchPosition(
        int leader, int leaderEpoch, long offset, int lastFetchedEpoch, long logStart, long settledTo) {}
