package io.tidemark.node;

/** Receives the values of metrics. */
public interface MetricSink {
    void put(Metric metric);

    /**
     * False if the gauges of single partitions, of which a broker may have a hundred thousand, can be left out. A source
     * that asks must be its node's only one with the tag {@code partition} and without {@code group}.
     *
     * @param version grows whenever their names change; at least 0
     */
    default boolean wantsPartitions(long version) {
        return true;
    }

    /** False if only the names of gauges and histograms are used. A source may then give them any value, instead of computing it. */
    default boolean wantsGaugeValues() {
        return true;
    }

    /** True if the metrics become MBeans. A source whose names come from an exporter, not from JMX, then adds none. */
    default boolean makesBeans() {
        return false;
    }

    /** Adds a value that can increase and decrease. */
    default void gauge(MetricName name, long value) {
        put(new Metric(name, value, false));
    }

    default void gauge(MetricName name, double value) {
        put(new Metric(name, value, false));
    }

    /** Adds a state, which is a word. */
    default void state(MetricName name, String value) {
        put(new Metric(name, 1, false, value, null));
    }

    /** Adds the number of events since the process started. The name ends in {@code PerSec}. */
    default void count(MetricName name, long value) {
        put(new Metric(name, value, true));
    }

    /** Adds a sum since the process started that has fractions, such as seconds. */
    default void count(MetricName name, double value) {
        put(new Metric(name, value, true));
    }

    /** Adds a histogram. Prometheus gets its percentiles with the label {@code quantile}, and its {@code _count}. */
    default void histogram(MetricName name, Distribution value) {
        put(new Metric(name, value.count(), false, null, value));
    }
}
