package io.tidemark.common.store;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.tidemark.common.store.StoreException.Kind;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Bounds how long a store waits for its server, and repeats calls that fail for a passing reason.
 *
 * @param silence an attempt fails if the server is silent for this long
 * @param retrying new attempts begin for this long after the first failure
 */
record StoreRetry(Duration silence, Duration retrying) {
    static final StoreRetry USUAL = new StoreRetry(Duration.ofSeconds(30), Duration.ofSeconds(60));
    static final StoreRetry BROKER = new StoreRetry(Duration.ofSeconds(10), Duration.ofSeconds(1));

    /** An attempt may take {@link #silence} longer for every so many bytes. */
    private static final long BYTES_PER_SILENCE = 8 << 20;

    private static final Duration FIRST_SILENCE = Duration.ofSeconds(10);
    private static final long FIRST_PAUSE_MS = 100;
    private static final long LONGEST_PAUSE_MS = 5_000;

    interface Attempt<T> {
        T run() throws StoreException;
    }

    /** The first call retries only briefly, because a wrong address is then likelier than an outage. */
    StoreRetry atFirst() {
        return new StoreRetry(Comparators.min(silence, FIRST_SILENCE), retrying.dividedBy(12));
    }

    /**
     * Returns the deadline of a whole attempt. A socket has no timeout for writes, so only this ends a stalled upload.
     */
    Duration forBytes(long bytes) {
        return silence.multipliedBy(1 + bytes / BYTES_PER_SILENCE);
    }

    <T> T retry(Attempt<T> attempt) throws StoreException {
        Stopwatch failing = Stopwatch.createUnstarted();
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
            try {
                return attempt.run();
            } catch (StoreException e) {
                if (e.kind() != Kind.UNAVAILABLE || failing.elapsed().compareTo(retrying) >= 0 || !pause(pauseMs)) {
                    throw e;
                }
                if (!failing.isRunning()) {
                    failing.start();
                }
            }
        }
    }

    /** The random length keeps parallel calls from returning together. Returns false if the thread is interrupted. */
    private static boolean pause(long longestMs) {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextLong(longestMs / 2, longestMs));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
