package io.tidemark.broker.health;

import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.node.GrowthRate;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How much of their time the event loops are idle, from the processor time of their threads. Kafka has two thread pools
 * where Tidemark has the loops, so both of Kafka's metrics have this value.
 */
final class LoopIdleness {
    private static final MetricName NETWORK =
            MetricName.of("kafka.network", "SocketServer", "NetworkProcessorAvgIdlePercent");
    private static final MetricName HANDLERS =
            MetricName.of("kafka.server", "KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent");

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final List<PartitionLoop> loops;
    private final GrowthRate busy;

    LoopIdleness(List<PartitionLoop> loops) {
        this.loops = loops;
        this.busy = new GrowthRate(this::busyNanos);
    }

    void put(MetricSink sink) {
        double idle = Math.max(0, 1 - busy.perSecond() / TimeUnit.SECONDS.toNanos(1) / loops.size());
        sink.gauge(NETWORK, idle);
        sink.gauge(HANDLERS, idle);
    }

    private long busyNanos() {
        long sum = 0;
        for (PartitionLoop loop : loops) {
            Thread thread = loop.thread();
            sum += thread == null ? 0 : Math.max(0, threads.getThreadCpuTime(thread.getId()));
        }
        return sum;
    }
}
