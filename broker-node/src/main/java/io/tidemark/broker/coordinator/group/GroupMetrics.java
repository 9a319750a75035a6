package io.tidemark.broker.coordinator.group;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.MetricsRegistry;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.Set;

/** Offers the gauges that Kafka's group coordinator keeps in its registry. There are none until it has started. */
record GroupMetrics(MetricsRegistry registry) implements MetricSource {
    private static final Set<String> OFFERED = Set.of(
            "NumOffsets",
            "NumGroups",
            "NumGroupsStable",
            "NumGroupsEmpty",
            "NumGroupsDead",
            "NumGroupsPreparingRebalance",
            "NumGroupsCompletingRebalance");

    @Override
    public void collect(MetricSink sink) {
        registry.allMetrics().forEach((name, metric) -> {
            if (OFFERED.contains(name.getName())
                    && metric instanceof Gauge<?> gauge
                    && gauge.value() instanceof Number value) {
                sink.gauge(MetricName.of(name.getGroup(), name.getType(), name.getName()), value.longValue());
            }
        });
    }
}
