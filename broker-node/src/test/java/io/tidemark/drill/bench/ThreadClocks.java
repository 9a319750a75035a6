package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the CPU time of each thread of some processes from {@code /proc}. The threads' clocks count nanoseconds, while
 * a process's clock has steps of 10 ms, which are too coarse for a slice of a second.
 */
final class ThreadClocks {
    private record Reading(String name, long nanos, long switches) {}

    private final Collection<Long> pids;
    private Map<File, Reading> last = Map.of();
    private long lastNanos;

    ThreadClocks(Collection<Long> pids) {
        this.pids = pids;
    }

    /** Returns the effort of the threads since the last call. A thread that has ended meanwhile is left out. */
    Effort lap() {
        double seconds = (System.nanoTime() - lastNanos) / 1e9;
        Map<File, Reading> now = new HashMap<>();
        for (long pid : pids) {
            File[] threads = new File("/proc/" + pid + "/task").listFiles();
            if (threads == null) {
                throw new DrillException("the server with the process id " + pid + " has ended; --keep keeps its log");
            }
            for (File thread : threads) {
                read(thread, now);
            }
        }
        Effort sum = new Effort(0, 0, 0, 0, seconds);
        for (Map.Entry<File, Reading> thread : now.entrySet()) {
            sum = sum.plus(between(last.getOrDefault(thread.getKey(), new Reading("", 0, 0)), thread.getValue()));
        }
        last = now;
        lastNanos = System.nanoTime();
        return sum;
    }

    private void read(File thread, Map<File, Reading> readings) {
        try {
            String[] fields = Files.readString(thread.toPath().resolve("schedstat"))
                    .strip()
                    .split(" ", -1);
            Reading known = last.get(thread);
            String name = known != null
                    ? known.name
                    : Files.readString(thread.toPath().resolve("comm"));
            readings.put(thread, new Reading(name, Long.parseLong(fields[0]), Long.parseLong(fields[2])));
        } catch (IOException ended) {
            // The thread has ended since its folder was listed.
        }
    }

    private static Effort between(Reading before, Reading after) {
        double seconds = (after.nanos - before.nanos) / 1e9;
        if (after.name.startsWith("loop-")) {
            return new Effort(seconds, 0, 0, after.switches - before.switches, 0);
        }
        return after.name.contains("CompilerThre") ? new Effort(0, seconds, 0, 0, 0) : new Effort(0, 0, seconds, 0, 0);
    }
}
