package io.tidemark.broker.net.quota;

import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.TokenBucket;
import org.apache.kafka.common.metrics.stats.WindowedSum;

/**
 * Counts one holder's use of one resource with Kafka's statistics, and computes throttle times (U5.4, U5.7). Times are
 * monotonic milliseconds; a throttle time of 0 means that the holder is within its quota. Thread-safe.
 */
final class Account {
    private final WindowedSum used = new WindowedSum();
    private final Rate rate = new Rate(used);
    private final Avg throttleTimes = new Avg();
    /** Decides in place of the rate for controller mutations; null for other kinds. */
    private final TokenBucket tokens;

    private volatile Limit limit;
    private volatile long usedMs;

    /** Null until the first throttle. */
    private HeldTime held;
    /** The quota under which {@link #held} was counted. */
    private Limit heldBy;

    Account(Limit limit, long now) {
        this.limit = limit;
        this.usedMs = now;
        this.tokens = limit.kind() == QuotaKind.MUTATION ? new TokenBucket() : null;
        if (tokens != null) {
            // Fills the bucket. Kafka's class starts full only if the clock's zero lies far in the past.
            tokens.record(limit.config(), Double.NEGATIVE_INFINITY, now);
        }
    }

    Limit limit() {
        return limit;
    }

    /** Called for each request, with the quota that is set now. The past use stays counted. */
    void use(Limit current, long now) {
        limit = current;
        usedMs = now;
    }

    long usedMs() {
        return usedMs;
    }

    /** Counts the amount, and returns the throttle time that results. */
    synchronized int charge(double amount, long now) {
        rate.record(limit.config(), amount, now);
        if (tokens != null) {
            tokens.record(limit.config(), amount, now);
        }
        return throttleMs(0, now);
    }

    /**
     * Counts the amount and returns 0 if the holder can afford it. Otherwise counts nothing and returns the throttle
     * time. A token bucket affords any amount as long as it is not below zero.
     */
    synchronized int chargeIfAffordable(double amount, long now) {
        int throttleMs = throttleMs(tokens == null ? amount : 0, now);
        if (throttleMs == 0) {
            charge(amount, now);
        }
        return throttleMs;
    }

    /** True if the holder has used nothing during the samples, and owes nothing. */
    synchronized boolean isBlank(long now) {
        return used.measure(limit.config(), now) == 0 && throttleMs(0, now) == 0;
    }

    /** Returns the time after which the use so far and {@code more} would be within the quota. */
    synchronized int throttleMs(double more, long now) {
        Limit current = limit;
        MetricConfig config = current.config();
        double ms = tokens != null
                ? 1000 * (more - tokens.measure(config, now)) / current.perSecond()
                : 1000 * (more + used.measure(config, now)) / current.perSecond() - rate.windowSize(config, now);
        long longest = current.kind().throttlesBriefly() ? config.timeWindowMs() : Integer.MAX_VALUE;
        return (int) Math.max(0, Math.min(Math.round(ms), Math.min(longest, Integer.MAX_VALUE)));
    }

    /** Notes for the metrics that this quota has throttled a request or a connection. */
    synchronized void throttled(int ms, long now) {
        throttleTimes.record(limit.config(), ms, now);
    }

    /** Notes for the warnings that the holder has to wait from now on. A quota with a new value counts from zero. */
    synchronized void hold(int ms, long now) {
        if (held == null || !heldBy.name().equals(limit.name())) {
            held = new HeldTime(now);
            heldBy = limit;
        }
        held.hold(ms, now);
    }

    /** Returns null if the holder was never throttled. */
    synchronized HeldClient held(Holder holder, long now) {
        return held == null ? null : new HeldClient(holder, heldBy, held.lastMinuteMs(now));
    }

    synchronized void collect(Holder holder, MetricSink sink, long now) {
        QuotaKind kind = limit.kind();
        MetricConfig config = limit.config();
        double throttleMs = throttleTimes.measure(config, now);
        sink.gauge(name(holder, kind.rateMetric()), rate.measure(config, now));
        sink.gauge(name(holder, kind.throttleMetric()), Double.isNaN(throttleMs) ? 0 : throttleMs);
        if (tokens != null) {
            sink.gauge(name(holder, "tokens"), tokens.measure(config, now));
        }
    }

    private MetricName name(Holder holder, String attribute) {
        return holder.tagged(MetricName.attribute("kafka.server", limit.kind().metricType(), attribute));
    }
}
