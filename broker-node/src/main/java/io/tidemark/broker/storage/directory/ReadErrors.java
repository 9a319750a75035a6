package io.tidemark.broker.storage.directory;

import java.util.ArrayList;
import java.util.List;

/** Counts the errors of a device: three in an hour mean that it is failing (G3.3). May be called on any thread. */
public final class ReadErrors {
    private static final int LIMIT = 3;
    private static final long WINDOW_MS = 3_600_000;

    private final List<Long> times = new ArrayList<>();

    /** Counts an error at this monotonic time, and returns true if the device must not be used any more. */
    public synchronized boolean tooMany(long nowMs) {
        times.removeIf(time -> nowMs - time >= WINDOW_MS);
        times.add(nowMs);
        return times.size() >= LIMIT;
    }
}
