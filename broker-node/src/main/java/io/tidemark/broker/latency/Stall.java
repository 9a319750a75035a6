package io.tidemark.broker.latency;

import io.tidemark.broker.storage.log.LogName;

/**
 * A time in which an event loop or a partition could not go on. It takes the blame for the time that it shares with a
 * slow request, so that a leader which stood still does not blame its followers.
 *
 * @param partition null if a whole loop stood still
 * @param longestNanos the longest single step, such as one of many writes
 */
record Stall(Culprit culprit, LogName partition, long from, long to, long longestNanos) {
    /** Shorter interruptions are not kept. */
    static final long LEAST_NANOS = 10_000_000;
}
