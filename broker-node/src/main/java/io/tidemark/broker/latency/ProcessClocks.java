package io.tidemark.broker.latency;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;

/**
 * Tells a {@link LoopWatch} what the process did while its loop stood still: it collected garbage, it computed, or it
 * did not run at all. Tests replace the readings. Thread-safe.
 */
public class ProcessClocks {
    /** Threads that are woken together run within this time. */
    private static final long TOGETHER_NANOS = 30_000_000;

    /** Loads the JVM's management classes at the first probe, beside the start of the broker. */
    private static final class Jvm {
        static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

        /** The cycles of ZGC and Shenandoah run beside the loops, and stop nothing. */
        static final List<GarbageCollectorMXBean> PAUSING = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .toList();
    }

    /** The times of the last two beats, and the intended time between them. */
    private record Beats(long before, long last, long periodNanos) {}

    private volatile Beats beats;

    /** Called regularly by a thread that never waits for a disk. */
    public void beat(long periodNanos, long now) {
        beats = new Beats(beats == null ? now : beats.last, now, periodNanos);
    }

    /** True if the beats stopped for that time too. A write that seemed to take so long is not the disk's fault. */
    boolean stoodStill(long from, long now) {
        Beats known = beats;
        if (known == null) {
            return false;
        }
        long beat = known.last < now - TOGETHER_NANOS ? known.last : known.before;
        return beat < from + TOGETHER_NANOS && beat + known.periodNanos < now - TOGETHER_NANOS;
    }

    /** Returns the processor time of the calling thread. */
    long processorNanos() {
        return Jvm.THREADS.getCurrentThreadCpuTime();
    }

    /** Returns the time of all pauses for garbage collection so far. */
    long collectionNanos() {
        long ms = 0;
        for (int i = 0; i < Jvm.PAUSING.size(); i++) {
            ms += Jvm.PAUSING.get(i).getCollectionTime();
        }
        return ms * 1_000_000;
    }
}
