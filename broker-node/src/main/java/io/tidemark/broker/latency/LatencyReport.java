package io.tidemark.broker.latency;

import java.util.List;
import java.util.Map;

/**
 * One broker's account of its slow requests and its stalls: the page {@code /latency}, and the answer to other brokers.
 * Moments are given as ages, so the reports of brokers with wrong clocks can be joined.
 *
 * @param timeMs the broker's wall clock, so that a slow request shows with the time that its log has
 * @param upMs the age of the broker's process, which knows nothing older
 * @param slowMs its {@code request.slow.ms}
 */
public record LatencyReport(long timeMs, double upMs, long slowMs, List<OfKind> kinds, List<Blame> stalls) {
    /**
     * Selects slow requests. The percentiles always cover all requests.
     *
     * @param topic null for all, like the client
     * @param partition -1 for all
     */
    public record Wanted(long sinceMs, String topic, int partition, String client) {}

    /**
     * @param delays the packed histogram of all requests ({@link Histograms})
     * @param unnamed the slow requests that a selection cannot see, because their topics and clients were too many to keep
     */
    public record OfKind(
            Explained request, byte[] delays, long slow, long unnamed, List<Blame> causes, List<Example> slowest) {}

    /** The time that one culprit has cost, with a spell for each five seconds in which it did. */
    public record Blame(Culprit culprit, int partitions, List<Spell> spells) {}

    /** The sum of some waits or stalls, from the start of the first to the end of the last. */
    public record Spell(double fromAgeMs, double toAgeMs, long count, double totalMs, double longestMs) {}

    /**
     * One slow request.
     *
     * @param topic null if it concerns no partition
     * @param stagesMs its stages in their order, which add up to {@code ms}
     * @param firstFollower the follower that had the batch before the awaited one, or -1
     */
    public record Example(
            double ageMs,
            String client,
            String topic,
            int partition,
            double ms,
            Map<String, Double> stagesMs,
            int firstFollower,
            double firstFollowerMs) {}
}
