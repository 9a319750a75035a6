package io.tidemark.broker.net.quota;

import io.tidemark.config.QuotaWindows;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Quota;

/**
 * One quota as an operator has set it.
 *
 * @param config the rate and its samples, in the form that Kafka's statistics take
 */
record Limit(QuotaKind kind, Holder entity, MetricConfig config) {
    static Limit of(QuotaKind kind, Holder entity, double perSecond, QuotaWindows windows) {
        boolean controller = kind == QuotaKind.MUTATION;
        // A rate over a single sample would be taken over no time at all when the sample begins.
        int samples = controller ? windows.controllerSamples() : Math.max(2, windows.samples());
        MetricConfig config = new MetricConfig()
                .quota(Quota.upperBound(perSecond))
                .samples(samples)
                .timeWindow(controller ? windows.controllerSampleSeconds() : windows.sampleSeconds(), TimeUnit.SECONDS);
        return new Limit(kind, entity, config);
    }

    double perSecond() {
        return config.quota().bound();
    }

    /** Returns the largest amount that a client who has been idle can use at once without being throttled. */
    double atOnce() {
        return perSecond() * (config.samples() - 1) * config.timeWindowMs() / 1000;
    }
}
