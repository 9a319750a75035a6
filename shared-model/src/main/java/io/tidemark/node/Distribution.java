package io.tidemark.node;

import com.google.common.collect.ImmutableMap;
import java.util.Map;

/**
 * The value of a metric that is a histogram, such as the time of requests. A source computes it when it is read, and
 * passes it to {@link MetricSink#histogram}.
 *
 * @param count the number of samples since the process started; the other values may cover only the recent ones
 */
public record Distribution(
        long count,
        double min,
        double max,
        double mean,
        double stdDev,
        double p50,
        double p75,
        double p95,
        double p98,
        double p99,
        double p999) {

    /** Returns the percentiles by the digits of their names, as in {@code 999thPercentile} and {@code 0.999}. */
    Map<String, Double> percentiles() {
        return ImmutableMap.of("50", p50, "75", p75, "95", p95, "98", p98, "99", p99, "999", p999);
    }

    /** Returns all values by the names of the attributes of Kafka's histograms. */
    Map<String, Number> attributes() {
        ImmutableMap.Builder<String, Number> attributes = ImmutableMap.<String, Number>builder()
                .put("Count", count)
                .put("Min", min)
                .put("Max", max)
                .put("Mean", mean)
                .put("StdDev", stdDev);
        percentiles().forEach((digits, value) -> attributes.put(digits + "thPercentile", value));
        return attributes.buildOrThrow();
    }
}
