package io.tidemark.broker.net;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Measures which share of its time a {@link LoopThread} computes or waits for a disk. The time in which it waits for a
 * processor does not count, because further threads would only wait too.
 */
final class ThreadLoad {
    private static final ThreadMXBean CLOCKS = ManagementFactory.getThreadMXBean();

    private final LoopThread thread;
    private long sampledNanos = System.nanoTime();
    private long cpuNanos;
    private long writeNanos;

    ThreadLoad(LoopThread thread) {
        this.thread = thread;
    }

    static boolean canBeMeasured() {
        return CLOCKS.isThreadCpuTimeSupported();
    }

    /** Returns the share since the last call. A thread that has stood still all that time does not count as quiet. */
    double sample() {
        long now = System.nanoTime();
        long cpu = thread.thread() == null
                ? 0
                : CLOCKS.getThreadCpuTime(thread.thread().threadId());
        long written = thread.counts().watch().allWriteNanos();
        double share = (double) Math.max(cpu - cpuNanos, written - writeNanos) / Math.max(1, now - sampledNanos);
        sampledNanos = now;
        cpuNanos = cpu;
        writeNanos = written;
        return thread.takeSignOfLife() ? share : Math.max(share, ThreadDemand.QUIET);
    }
}
