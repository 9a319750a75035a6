package io.tidemark.broker.net.quota;

import io.tidemark.config.QuotaWindows;
import java.math.BigDecimal;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Quota;

/**
 * One quota as an operator has set it.
 *
 * @param config the rate and its samples, in the form that Kafka's statistics take
 * @param name the key, value and entity, such as "producer_byte_rate=1024 of client billing"
 */
record Limit(QuotaKind kind, Holder entity, MetricConfig config, String name) {
    static Limit of(QuotaKind kind, Holder entity, double perSecond, QuotaWindows windows) {
        boolean controller = kind == QuotaKind.MUTATION;
        // A rate over a single sample would be taken over no time at all when the sample begins.
        int samples = controller ? windows.controllerSamples() : Math.max(2, windows.samples());
        MetricConfig config = new MetricConfig()
                .quota(Quota.upperBound(perSecond))
                .samples(samples)
                .timeWindow(controller ? windows.controllerSampleSeconds() : windows.sampleSeconds(), TimeUnit.SECONDS);
        String value = Double.isFinite(perSecond)
                ? BigDecimal.valueOf(perSecond).stripTrailingZeros().toPlainString()
                : Double.toString(perSecond);
        return new Limit(kind, entity, config, kind.key() + "=" + value + " of " + entity.words());
    }

    double perSecond() {
        return config.quota().bound();
    }

    /** Returns the largest amount that a client who has been idle can use at once without being throttled. */
    double atOnce() {
        return perSecond() * (config.samples() - 1) * config.timeWindowMs() / 1000;
    }
}
