package io.tidemark.broker.storage.disk;

import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.OpenFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a file operation that has failed because the process or the machine has no free descriptor. That is no fault
 * of the disk, and must not end a log (R10.10). It is rare, because the broker leaves descriptors free.
 */
public final class DescriptorShortage {
    private static final Logger LOG = LoggerFactory.getLogger(DescriptorShortage.class);
    private static final RateLimiter LINES = RateLimiter.create(1.0 / 60);
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** Java reports EMFILE and ENFILE only in the words of the C library, glibc or musl. */
    private static final Pattern WORDS = Pattern.compile("Too many open files|No file descriptors available");

    private static final AtomicLong PAUSES = new AtomicLong();

    private DescriptorShortage() {}

    /** Returns a count that rises while any thread waits for a descriptor. Like the limit, it belongs to the process. */
    public static long pauses() {
        return PAUSES.get();
    }

    static boolean caused(Exception failure) {
        return WORDS.matcher(String.valueOf(failure.getMessage())).find();
    }

    /** Blocking: closes one of {@code files} between two attempts, or waits if none is idle. */
    public static <T> T outlast(OpenFiles files, Gate.Query<T> operation) throws IOException {
        while (true) {
            try {
                return operation.get();
            } catch (IOException e) {
                if (!caused(e) || files.hasEnded()) {
                    throw e;
                }
                if (LINES.tryAcquire()) {
                    LOG.warn(
                            "{}: retrying until a file descriptor is free; raise the limit of open files (ulimit -n)",
                            e.getMessage());
                }
                if (!files.closeOne()) {
                    PAUSES.incrementAndGet();
                    Uninterruptibles.sleepUninterruptibly(PAUSE);
                }
            }
        }
    }
}
