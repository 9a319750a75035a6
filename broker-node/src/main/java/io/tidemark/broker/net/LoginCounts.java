package io.tidemark.broker.net;

import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the authentications of one listener under Kafka's names (U1.9). Thread-safe. */
final class LoginCounts implements MetricSource {
    enum Kind {
        SUCCEEDED("successful-authentication-total"),
        FAILED("failed-authentication-total"),
        RENEWED("successful-reauthentication-total"),
        RENEWAL_FAILED("failed-reauthentication-total"),
        EXPIRED("expired-connections-killed-count"),
        SLOWEST_RENEWAL_MS("reauthentication-latency-max");

        private final String metric;

        Kind(String metric) {
            this.metric = metric;
        }
    }

    private final String listener;
    private final Map<Kind, AtomicLong> values = new EnumMap<>(Kind.class);

    LoginCounts(String listener) {
        this.listener = listener;
        for (Kind kind : Kind.values()) {
            values.put(kind, new AtomicLong());
        }
    }

    void count(Kind kind) {
        values.get(kind).incrementAndGet();
    }

    void renewed(long ms) {
        count(Kind.RENEWED);
        values.get(Kind.SLOWEST_RENEWAL_MS).accumulateAndGet(ms, Math::max);
    }

    @Override
    public void collect(MetricSink sink) {
        values.forEach((kind, value) -> sink.gauge(ListenerCounts.name(kind.metric, listener), value.get()));
    }
}
