package io.tidemark.cli;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Gives a command a moment after Ctrl-C or SIGTERM, in which a consumer can leave its group. */
final class Interruption implements AutoCloseable {
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean happened;

    Interruption() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            happened = true;
            closed.completeOnTimeout(null, 3, TimeUnit.SECONDS).join();
        }));
    }

    boolean happened() {
        return happened;
    }

    @Override
    public void close() {
        closed.complete(null);
    }
}
