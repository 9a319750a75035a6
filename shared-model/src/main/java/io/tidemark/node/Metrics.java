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

    private volatile boolean closing;

    /** From now on a source that fails causes no warning: its part has closed, or its reader was interrupted. */
    void sourcesClose() {
        closing = true;
    }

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
                if (closing) {
                    LOG.debug("a part of the stopping node has no metrics any more", e);
                } else {
                    LOG.warn("cannot read some metrics", e);
                }
            }
        }
    }
}
