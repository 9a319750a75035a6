package io.tidemark.broker.core.replica;

/** A request to read from a replica, answered with a {@link ReadVerdict}. */
public sealed interface Fetch {
    /** The reader's leader epoch, -1 if it does not state it. */
    int leaderEpoch();

    long offset();

    /** Epoch of the record before {@link #offset}, -1 if the reader does not state it. */
    int lastFetchedEpoch();

    /**
     * A fetch by a follower.
     *
     * @param logStart the follower's durable log start (R3.27)
     * @param settledTo the follower's settled offset (G1.31)
     * @param clock of the follower's session, on which this fetch is recorded already
     * @param record false if a waiting fetch reads again: the follower's progress is not recorded a second time (R4.10)
     * @param sentTo the end of the records that are on their way to the follower (RK11), or that it has written and not
     *     synced (B50); 0 if there are none
     * @param ahead true if the follower takes records while it syncs earlier ones (B50)
     */
    record OfFollower(
            int replicaId,
            int leaderEpoch,
            long offset,
            int lastFetchedEpoch,
            long logStart,
            long settledTo,
            SessionClock clock,
            boolean record,
            long sentTo,
            boolean ahead)
            implements Fetch {
        /** Creates a fetch of a follower that has settled nothing, and has no records on their way. */
        public OfFollower(
                int replicaId,
                int leaderEpoch,
                long offset,
                int lastFetchedEpoch,
                long logStart,
                SessionClock clock,
                boolean record) {
            this(replicaId, leaderEpoch, offset, lastFetchedEpoch, logStart, 0, clock, record, 0, false);
        }

        /** Returns this fetch at that offset, without an epoch to compare. */
        OfFollower at(long other) {
            return new OfFollower(replicaId, leaderEpoch, other, -1, logStart, settledTo, clock, record, 0, false);
        }
    }

    /**
     * A fetch by a consumer.
     *
     * @param committed true if the consumer reads with read_committed
     * @param rack of the consumer, if it may be sent to a nearer replica (R4.40); otherwise ""
     * @param anyReplica true if the consumer may read from a follower (R4.3)
     * @param forRepair true if another replica reads: it needs the empty batches, too (G3.4)
     */
    record OfConsumer(
            int leaderEpoch,
            long offset,
            int lastFetchedEpoch,
            boolean committed,
            String rack,
            boolean anyReplica,
            boolean forRepair)
            implements Fetch {
        public OfConsumer(
                int leaderEpoch,
                long offset,
                int lastFetchedEpoch,
                boolean committed,
                String rack,
                boolean anyReplica) {
            this(leaderEpoch, offset, lastFetchedEpoch, committed, rack, anyReplica, false);
        }

        /** Creates a fetch by a consumer that reads from leaders only. */
        public OfConsumer(int leaderEpoch, long offset, int lastFetchedEpoch, boolean committed) {
            this(leaderEpoch, offset, lastFetchedEpoch, committed, "", false);
        }
    }
}
