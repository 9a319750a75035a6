package io.tidemark.broker.net;

import com.google.common.base.Stopwatch;
import io.tidemark.node.GrowthRate;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the connections that one listener has admitted, and the time in which a limit has kept it from accepting more.
 * {@link Admission} feeds it. Thread-safe.
 */
final class ListenerCounts implements MetricSource {
    private final String listener;
    private final AtomicLong opened = new AtomicLong();
    private final AtomicLong closed = new AtomicLong();

    /** Runs while the listener accepts nothing. Guarded by this object. */
    private final Stopwatch blocked = Stopwatch.createUnstarted();

    private final GrowthRate openRate = new GrowthRate(opened::get);
    private final GrowthRate closeRate = new GrowthRate(closed::get);
    private final GrowthRate blockedRate = new GrowthRate(this::blockedNanos);

    ListenerCounts(String listener) {
        this.listener = listener;
    }

    /** Returns the name of a metric of a listener. Kafka has one for each thread, but here all serve every listener. */
    static MetricName name(String attribute, String listener) {
        return MetricName.attribute("kafka.server", "socket-server-metrics", attribute)
                .with("listener", listener)
                .with("networkProcessor", "all");
    }

    void opened() {
        opened.incrementAndGet();
    }

    void closed() {
        closed.incrementAndGet();
    }

    int open() {
        // In this order the difference is never negative.
        long gone = closed.get();
        return (int) (opened.get() - gone);
    }

    synchronized void accepts(boolean accepts) {
        if (accepts && blocked.isRunning()) {
            blocked.stop();
        } else if (!accepts && !blocked.isRunning()) {
            blocked.start();
        }
    }

    private synchronized long blockedNanos() {
        return blocked.elapsed().toNanos();
    }

    @Override
    public void collect(MetricSink sink) {
        sink.gauge(name("connection-count", listener), open());
        sink.gauge(name("connection-creation-total", listener), opened.get());
        sink.gauge(name("connection-close-total", listener), closed.get());
        sink.gauge(name("connection-creation-rate", listener), read(openRate, sink));
        sink.gauge(name("connection-close-rate", listener), read(closeRate, sink));
        sink.gauge(
                MetricName.of("kafka.network", "Acceptor", "AcceptorBlockedPercent")
                        .with("listener", listener),
                Math.min(1, read(blockedRate, sink) / 1e9));
    }

    /** A reading starts the next interval, so a sink that drops the value would hide events from the next scrape. */
    private static double read(GrowthRate rate, MetricSink sink) {
        return sink.wantsGaugeValues() ? rate.perSecond() : 0;
    }
}
