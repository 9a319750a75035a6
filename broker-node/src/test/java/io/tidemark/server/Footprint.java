package io.tidemark.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The resources that this process holds: used heap after garbage collections, direct memory, open files and sockets,
 * and threads.
 *
 * @param heap bytes
 * @param direct bytes
 * @param threads number of threads by name without digits; without those of a broker's bounded pools, which start a
 *     thread with every task until they are full, and without idle threads that end by themselves
 */
record Footprint(long heap, long direct, long handles, Map<String, Long> threads) {
    private static final Pattern BOUNDED = Pattern.compile("broker-\\d+-(blocking|flush|reader|sync)-\\d+");

    static Footprint now() {
        // Memory of direct buffers and sockets is freed by cleaners, which run after a collection.
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        long direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        return new Footprint(
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                Math.max(direct, 0) + io.netty.util.internal.PlatformDependent.usedDirectMemory(),
                openHandles(),
                threadsByName());
    }

    private static Map<String, Long> threadsByName() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> !endsByItself(thread.getValue()))
                .map(thread -> thread.getKey().getName())
                .filter(name -> !BOUNDED.matcher(name).matches())
                .collect(Collectors.groupingBy(
                        name -> name.replaceAll("\\d+", "N"), TreeMap::new, Collectors.counting()));
    }

    /** A thread of a pool that waits for its next task with a timeout: when that is over it ends, for gRPC after a minute. */
    private static boolean endsByItself(StackTraceElement[] stack) {
        for (int i = 1; i < stack.length; i++) {
            if (stack[i].getMethodName().equals("getTask")
                    && stack[i].getClassName().equals(ThreadPoolExecutor.class.getName())) {
                return stack[i - 1].getMethodName().equals("poll");
            }
        }
        return false;
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    static long openHandles() {
        return system().getOpenFileDescriptorCount();
    }

    static long maxHandles() {
        return system().getMaxFileDescriptorCount();
    }

    private static UnixOperatingSystemMXBean system() {
        return (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    }

    /**
     * Returns the resources that have grown by more than the usual variation since {@code before}; empty if there are
     * none.
     */
    List<String> grownSince(Footprint before) {
        List<String> grown = new ArrayList<>();
        if (heap > before.heap + (16 << 20)) {
            grown.add("heap from " + before.heap + " to " + heap);
        }
        if (direct > before.direct + (16 << 20)) {
            grown.add("direct memory from " + before.direct + " to " + direct);
        }
        if (handles > before.handles + 20) {
            grown.add("handles from " + before.handles + " to " + handles);
        }
        if (sum(threads) > sum(before.threads) + 10) {
            grown.add("threads from " + before.threads + " to " + threads);
        }
        return grown;
    }
}
