package io.tidemark.tool.cli.record;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Delays the JVM's exit after Ctrl-C or SIGTERM until {@link #close}, for three seconds at most. {@link Consume} polls
 * {@link #happened}, and uses that time to leave its group.
 */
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
