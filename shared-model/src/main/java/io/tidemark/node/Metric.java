package io.tidemark.node;

/**
 * The value of one metric at one moment.
 *
 * @param counts true if the value never decreases, so that its rate is meaningful
 * @param text the value of a metric that is a word, whose number is 1; null for all others
 * @param distribution the value of a histogram, whose number is its count; null for all others
 */
public record Metric(MetricName name, Number value, boolean counts, String text, Distribution distribution) {
    public Metric(MetricName name, Number value, boolean counts) {
        this(name, value, counts, null, null);
    }
}
