package io.tidemark.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the metrics of a process from their sources. */
public final class Metrics {
    private static final Logger LOG = LoggerFactory.getLogger(Metrics.class);

    private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

    public void add(MetricSource source) {
        sources.add(source);
    }

    /** Returns the current values. If a source fails, the metrics of the others are still returned. */
    public List<Metric> read() {
        List<Metric> metrics = new ArrayList<>();
        collect(metrics::add);
        return metrics;
    }

    void collect(MetricSink sink) {
        for (MetricSource source : sources) {
            try {
                source.collect(sink);
            } catch (RuntimeException e) {
                LOG.warn("cannot read some metrics", e);
            }
        }
    }
}
