package io.tidemark.node;

import java.lang.management.ManagementFactory;
import java.util.Arrays;

/** Finds out whether a tool can reach the MBeans of this process, so that {@link MetricBeans} need not keep them for nobody. */
final class JmxAccess {
    private static final boolean BY_OPTION = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> option.startsWith("-javaagent") || option.startsWith("-Dcom.sun.management"));

    private JmxAccess() {}

    /** True if the JVM was started with an agent or with remote JMX, or if a tool such as JConsole has opened a connector. */
    static boolean exists() {
        ThreadGroup all = Thread.currentThread().getThreadGroup();
        while (all.getParent() != null) {
            all = all.getParent();
        }
        Thread[] threads = new Thread[2 * all.activeCount()];
        return BY_OPTION
                || Arrays.stream(threads, 0, all.enumerate(threads))
                        .anyMatch(thread -> thread.getName().startsWith("RMI TCP Accept"));
    }
}
