package io.tidemark.config;

/**
 * Settings for the fetches of followers, and for their removal from the ISR.
 *
 * @param lagTimeMaxMs time after which a follower that has not caught up leaves the ISR (B7)
 * @param slowTimeMinMs the unit of the limits for slow replicas; 0 if none is ever slow
 * @param warmUpMaxMs longest time for which a broker replicates after a clean restart before it asks to be unfenced
 * @param fetchWaitMaxMs longest time that a follower's fetch waits at the leader; at most half of {@code lagTimeMaxMs}
 * @param fetchMinBytes bytes for which a follower's fetch waits
 * @param fetchMaxBytes limit of a response for each partition; one batch is always sent
 * @param fetchResponseMaxBytes limit of a whole response; one batch is always sent
 * @param fetchBackoffMs pause of a partition after a failed fetch (R6.12)
 * @param highWatermarkCheckpointIntervalMs interval at which high watermarks are written to disk (R3.15)
 */
public record ReplicationConfig(
        long lagTimeMaxMs,
        long slowTimeMinMs,
        long warmUpMaxMs,
        int fetchWaitMaxMs,
        int fetchMinBytes,
        int fetchMaxBytes,
        int fetchResponseMaxBytes,
        long fetchBackoffMs,
        long highWatermarkCheckpointIntervalMs) {

    static ReplicationConfig read(ConfigReader reader) {
        long lag = reader.number("replica.lag.time.max.ms");
        int wait = reader.integer("replica.fetch.wait.max.ms");
        if (wait > lag / 2) {
            reader.problem("replica.fetch.wait.max.ms = " + wait + " must be at most half of replica.lag.time.max.ms = "
                    + lag + ", or idle followers would leave the ISR");
        }
        return new ReplicationConfig(
                lag,
                reader.number("replica.slow.time.min.ms"),
                reader.number("broker.warm.up.max.ms"),
                wait,
                reader.integer("replica.fetch.min.bytes"),
                reader.integer("replica.fetch.max.bytes"),
                reader.integer("replica.fetch.response.max.bytes"),
                reader.number("replica.fetch.backoff.ms"),
                reader.number("replica.high.watermark.checkpoint.interval.ms"));
    }
}
