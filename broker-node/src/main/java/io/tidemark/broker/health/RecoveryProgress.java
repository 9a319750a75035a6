package io.tidemark.broker.health;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the logs that were recovered at start. May be called on any thread. */
public final class RecoveryProgress {
    private final AtomicInteger recovered = new AtomicInteger();
    /** The number of logs to recover; -1 until the data directory has been listed. */
    private volatile int logs = -1;

    /** Called once for each data directory. */
    public synchronized void found(int count) {
        logs = Math.max(0, logs) + count;
    }

    public void oneRecovered() {
        recovered.incrementAndGet();
    }

    /** For the body of {@code /readyz}. */
    public Map<String, Object> facts() {
        return Map.of("logs", logs, "recovered", recovered.get());
    }
}
