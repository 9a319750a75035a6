package io.tidemark.broker.net;

import com.google.common.base.Throwables;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a broker lacks memory outside its heap, and remembers it for the health port and the status of mirrors. The
 * process survives such a shortage, and others would only see connections that fail. Thread-safe.
 */
public final class MemoryShortage {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryShortage.class);
    private static final long LOG_EVERY_MS = 10_000;

    /** A shortage is over when it has not occurred for this long. */
    private static final long OVER_MS = 30_000;

    private final long limitBytes;
    private final MonoClock clock;

    // These are null until the first shortage.
    private String last;
    private MonoTime lastAt;
    private MonoTime loggedAt;

    MemoryShortage(long limitBytes, MonoClock clock) {
        this.limitBytes = limitBytes;
        this.clock = clock;
    }

    /**
     * Reports the failure if a lack of memory has caused it, and returns true then.
     *
     * @param work what has failed, in words that follow "cannot"
     */
    public boolean explains(Throwable failure, String work) {
        Optional<Throwable> lack = Throwables.getCausalChain(failure).stream()
                .filter(OutOfMemoryError.class::isInstance)
                .findFirst();
        lack.ifPresent(error -> occurred("it cannot " + work + " (" + error.getMessage() + ")"));
        return lack.isPresent();
    }

    synchronized void occurred(String effect) {
        lastAt = clock.now();
        last = "this broker is short of memory outside its heap: " + effect + "; " + remedy();
        if (loggedAt == null || lastAt.since(loggedAt) >= LOG_EVERY_MS) {
            loggedAt = lastAt;
            LOG.error("{}", last);
        }
    }

    /** Returns a sentence that is equal for all shortages of this broker. */
    public String remedy() {
        return "raise its limit of " + (limitBytes >> 20)
                + " MB, which equals the heap unless -XX:MaxDirectMemorySize is set";
    }

    /** Returns a sentence about the last shortage, unless that is over. */
    public synchronized Optional<String> warning() {
        return last == null || clock.now().since(lastAt) > OVER_MS ? Optional.empty() : Optional.of(last);
    }
}
