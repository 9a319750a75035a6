package io.tidemark.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Gives a command a moment after Ctrl-C or SIGTERM, in which a consumer can leave its group. */
final class Interruption implements AutoCloseable {
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean happened;

    Interruption() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            happened = true;
            Uninterruptibles.awaitUninterruptibly(closed, 3, TimeUnit.SECONDS);
        }));
    }

    boolean happened() {
        return happened;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
