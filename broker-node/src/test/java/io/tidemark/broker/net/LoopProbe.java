package io.tidemark.broker.net;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tidemark.broker.app.BrokerCluster;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures the longest processor time for which an event loop does not look at its sockets. Netty starts a timer's task
 * only after such a look. A client that asks again and again would also measure the time for which it is not scheduled.
 */
final class LoopProbe {
    private final EventExecutor loop;
    private final CompletableFuture<Long> longestMs = new CompletableFuture<>();
    private volatile boolean ending;
    private long lastNanos = cpuNanos();
    private long longestNanos;

    private LoopProbe() {
        loop = ThreadExecutorMap.currentExecutor();
        look();
    }

    /** Starts to measure the loop that has the first partition of the topic on broker 1. */
    static LoopProbe start(BrokerCluster cluster, String topic) {
        CompletableFuture<LoopProbe> probe = new CompletableFuture<>();
        cluster.onLoop(1, topic, 0, host -> probe.complete(new LoopProbe()));
        return probe.join();
    }

    /** Returns the longest time since the start, in milliseconds. */
    long end() {
        ending = true;
        return longestMs.join();
    }

    private void look() {
        long now = cpuNanos();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        if (ending) {
            longestMs.complete(TimeUnit.NANOSECONDS.toMillis(longestNanos));
        } else {
            loop.schedule(this::look, 1, TimeUnit.MILLISECONDS);
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
