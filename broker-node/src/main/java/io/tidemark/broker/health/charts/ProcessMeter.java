package io.tidemark.broker.health.charts;

import com.sun.management.OperatingSystemMXBean;
import io.tidemark.broker.latency.Explained;
import io.tidemark.broker.net.NetServer;
import java.lang.management.ManagementFactory;
import java.util.Map;

/** Measures processor time, heap, connections and latency of a broker for its charts. Not thread-safe. */
public final class ProcessMeter {
    private static final Map<Kind, Explained> LATENCIES =
            Map.of(Kind.PRODUCE, Explained.PRODUCE, Kind.FETCH, Explained.FETCH);

    /** The counters whose growth gives the rates. */
    private record Counts(long nanos, long processorNanos, long connections) {}

    private final NetServer server;
    private Counts before;

    public ProcessMeter(NetServer server) {
        this.server = server;
        this.before = counts();
    }

    private Counts counts() {
        long used = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuTime()
                : 0;
        return new Counts(System.nanoTime(), used, server.newestConnection());
    }

    public void measure(Sample sample) {
        Counts now = counts();
        double nanos = (double) (now.nanos() - before.nanos());
        long heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        sample.add(Kind.PROCESS, "", (now.processorNanos() - before.processorNanos()) / nanos, (double) heap);
        sample.add(
                Kind.CONNECTIONS,
                "",
                server.connectionCount(),
                1e9 * (now.connections() - before.connections()) / nanos);
        LATENCIES.forEach((kind, requests) -> server.times()
                .recent(requests, now.nanos() - before.nanos(), now.nanos())
                .ifPresent(times -> sample.add(kind, "", times.medianMs(), times.p99Ms())));
        before = now;
    }
}
