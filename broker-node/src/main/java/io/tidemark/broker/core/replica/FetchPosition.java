package io.tidemark.broker.core.replica;

/**
 * The position of a follower's next fetch. The offset is also the acknowledgement: everything below it is written here
 * (B22).
 *
 * @param lastFetchedEpoch epoch of the record before {@code offset}, -1 for an empty log
 * @param settledTo the settled offset of the log (G1.31)
 * @param writtenEnd the offset from which a follower that fetches ahead needs records (B50), or a constant of {@link
 *     FetchAhead}. It acknowledges nothing
 */
public record FetchPosition(
        int leader,
        int leaderEpoch,
        long offset,
        int lastFetchedEpoch,
        long logStart,
        long settledTo,
        long writtenEnd) {
    /** Creates the position of a follower that does not fetch ahead. */
    public FetchPosition(
            int leader, int leaderEpoch, long offset, int lastFetchedEpoch, long logStart, long settledTo) {
        this(leader, leaderEpoch, offset, lastFetchedEpoch, logStart, settledTo, FetchAhead.OFF);
    }

    public boolean fetchesAhead() {
        return writtenEnd != FetchAhead.OFF;
    }
}
