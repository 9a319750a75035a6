package io.tidemark.quorum.ratis;

import io.tidemark.node.OtherClusterException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Repeats the attempts of one request to the quorum until one succeeds or the time is over. Not thread-safe. */
final class Attempts {
    private static final long FIRST_PAUSE_MS = 100;

    /** A transfer holds back commands and a change holds back other changes, so both must leave gaps. */
    private static final long LONGEST_PAUSE_MS = 1_000;

    private static final long FIRST_REPORT_MS = 2_000;
    private static final long NEXT_REPORT_MS = 10_000;

    /** Ends the attempts at once, because the request can never succeed. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        Refused(String reason) {
            super(reason);
        }
    }

    /** One attempt. It throws IOException with the obstacle. */
    interface Attempt<T> {
        T make() throws IOException;
    }

    private final long beganNanos = System.nanoTime();
    private final long patienceMs;
    private final Consumer<String> waiting;

    /** @param waiting receives the obstacle every few seconds */
    Attempts(long patienceMs, Consumer<String> waiting) {
        this.patienceMs = patienceMs;
        this.waiting = waiting;
    }

    long leftMs() {
        return Math.max(0, patienceMs - elapsedMs());
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    /** Makes at least one attempt. Throws the last obstacle when the time is over. */
    <T> T untilDone(Attempt<T> attempt) throws IOException {
        long reportMs = FIRST_REPORT_MS;
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
            try {
                return attempt.make();
            } catch (Refused | OtherClusterException e) {
                throw e;
            } catch (IOException e) {
                if (leftMs() == 0) {
                    throw e;
                }
                if (elapsedMs() >= reportMs) {
                    reportMs = elapsedMs() + NEXT_REPORT_MS;
                    waiting.accept(e.getMessage());
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(pauseMs, leftMs())));
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("the request to the quorum was interrupted; repeat it");
            }
        }
    }
}
