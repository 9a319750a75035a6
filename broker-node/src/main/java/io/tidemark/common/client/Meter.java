package io.tidemark.common.client;

import io.tidemark.model.Quantities;
import java.util.function.LongSupplier;

/**
 * Counts the bytes of a long copy, and describes its progress with the rate and the time that is left. The thread that
 * copies reports to it, and another one may call {@link #text} for a progress line.
 */
public final class Meter {
    /** The rate is that of the last one to two such periods, so that an outage does not spoil the estimate for long. */
    private static final long PERIOD_MS = 15_000;

    private record Sample(long timeMs, long bytes) {}

    private final LongSupplier clockMs;
    private String step;
    private long total;
    private long done;
    private Sample older;
    private Sample newer;

    public Meter(LongSupplier clockMs) {
        this.clockMs = clockMs;
        begin("starting", 0);
    }

    /** Begins a step such as "copying". {@code bytes} is its expected size, or 0 if that is unknown. */
    public synchronized void begin(String step, long bytes) {
        this.step = step;
        total = bytes;
        done = 0;
        older = new Sample(clockMs.getAsLong(), 0);
        newer = older;
    }

    public synchronized void add(long bytes) {
        done += bytes;
    }

    /** Corrects the estimate: the step has that many bytes left. */
    public synchronized void left(long bytes) {
        total = done + bytes;
    }

    /** Returns a text such as {@code copying: 1.0 GiB of 4.0 GiB (25 %), 80.0 MiB/s, 38 s left}. */
    public synchronized String text() {
        long now = clockMs.getAsLong();
        if (now - newer.timeMs() >= PERIOD_MS) {
            older = newer;
            newer = new Sample(now, done);
        }
        if (done == 0 && total == 0) {
            return step;
        }
        long rate = (done - older.bytes()) * 1_000 / Math.max(1, now - older.timeMs());
        return step + ": " + Quantities.bytes(done)
                + (total > done ? " of " + Quantities.bytes(total) + " (" + done * 100 / total + " %)" : "")
                + ", " + Quantities.bytes(rate) + "/s"
                + (total > done && rate > 0 ? ", " + Quantities.time((total - done) * 1_000 / rate) + " left" : "");
    }
}
