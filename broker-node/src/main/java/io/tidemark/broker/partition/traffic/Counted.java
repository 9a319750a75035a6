package io.tidemark.broker.partition.traffic;

import io.tidemark.broker.core.replica.Effect;

/** What each loop counts for the metrics (R9.10, R9.13). */
public enum Counted {
    /** Records that clients have written, and their size as stored. */
    MESSAGES_IN,
    BYTES_IN,
    /** Bytes of records sent to consumers. */
    BYTES_OUT,
    /** Bytes of records fetched from leaders, and sent to followers. */
    REPLICATION_BYTES_IN,
    REPLICATION_BYTES_OUT,
    /** The part of the replication bytes that belongs to replicas that a reassignment is adding. */
    REASSIGNMENT_BYTES_IN,
    REASSIGNMENT_BYTES_OUT,
    PRODUCE_REQUESTS,
    FETCH_REQUESTS,
    /** Answered requests with acks=all, and the time that they took together. */
    ACKNOWLEDGED,
    ACKNOWLEDGED_NANOS,
    /** Partitions in those requests that were answered with an error. */
    FAILED_PRODUCES,
    FAILED_FETCHES,
    /** Appends that timed out before the high watermark reached them. */
    PRODUCES_EXPIRED,
    /** Fetches that timed out without enough new records. */
    CONSUMER_FETCHES_EXPIRED,
    FOLLOWER_FETCHES_EXPIRED,
    /** Writes to segments, and those of them that were slow ({@link WriteSpeed}). */
    WRITES,
    SLOW_WRITES,
    ISR_SHRINKS,
    ISR_EXPANDS,
    ISR_UPDATES_REFUSED;

    public static Counted valueOf(Effect.Happening what) {
        return switch (what) {
            case ISR_SHRANK -> ISR_SHRINKS;
            case ISR_EXPANDED -> ISR_EXPANDS;
            case ISR_UPDATE_REFUSED -> ISR_UPDATES_REFUSED;
        };
    }
}
