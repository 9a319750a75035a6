package io.tidemark.model;

import java.util.List;
import java.util.Map;

/**
 * The slow requests of a whole cluster and their causes. A broker joins the reports of all brokers into this, and
 * {@code tidemark latency} and the console show it. Its fields are their JSON.
 *
 * @param verdict one sentence with the main cause, or that nothing was slow
 * @param slowMs the lowest {@code request.slow.ms} of the brokers
 * @param kinds those with requests, the one that has lost the most time first
 * @param notes sentences about what is missing
 */
public record LatencySummary(String verdict, long sinceMs, long slowMs, List<Kind> kinds, List<String> notes) {
    /** Brokers keep their slow requests this long. */
    public static final long KEPT_MS = 3_600_000;

    /** One API. The number of requests and the percentiles cover all topics and clients. */
    public record Kind(
            String request,
            long requests,
            double medianMs,
            double p99Ms,
            long slow,
            List<Share> causes,
            List<Slow> slowest) {}

    /**
     * One cause, with its part of the time of the slow requests.
     *
     * @param broker the awaited follower, or else the broker that had the requests; for a client or quota at several
     *     brokers, the one with most of the time
     * @param detail the directory, quota or client id, also of a follower's disk; empty if there is none
     */
    public record Share(double percent, double seconds, String cause, int broker, String detail, String text) {}

    /**
     * One slow request.
     *
     * @param timeMs its arrival, by the clock of its broker
     * @param topic null if it concerns no partition
     * @param text its time as the sum of its stages
     */
    public record Slow(
            long timeMs,
            int broker,
            String client,
            String topic,
            int partition,
            double ms,
            Map<String, Double> stagesMs,
            String text) {}
}
