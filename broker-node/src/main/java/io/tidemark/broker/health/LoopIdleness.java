package io.tidemark.broker.health;

import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.node.GrowthRate;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How much of their time the event loops are idle, from the processor time of their threads. Kafka has two thread pools
 * where Tidemark has the loops, so both of Kafka's metrics have their average. A partition cannot use another
 * loop's idle time, so the busiest loop has a metric of its own.
 */
final class LoopIdleness {
    private static final MetricName NETWORK =
            MetricName.of("kafka.network", "SocketServer", "NetworkProcessorAvgIdlePercent");
    private static final MetricName HANDLERS =
            MetricName.of("kafka.server", "KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent");
    private static final MetricName BUSIEST = MetricName.of("tidemark.server", "EventLoops", "BusiestIdlePercent");

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final List<GrowthRate> busy;

    LoopIdleness(List<PartitionLoop> loops) {
        this.busy = loops.stream()
                .map(loop -> new GrowthRate(() -> busyNanos(loop)))
                .toList();
    }

    void put(MetricSink sink) {
        DoubleSummaryStatistics idle = busy.stream()
                .mapToDouble(rate -> Math.max(0, 1 - rate.perSecond() / TimeUnit.SECONDS.toNanos(1)))
                .summaryStatistics();
        sink.gauge(NETWORK, idle.getAverage());
        sink.gauge(HANDLERS, idle.getAverage());
        sink.gauge(BUSIEST, idle.getMin());
    }

    private long busyNanos(PartitionLoop loop) {
        Thread thread = loop.thread();
        return thread == null ? 0 : Math.max(0, threads.getThreadCpuTime(thread.threadId()));
    }
}
