package io.tidemark.common.client;

import io.tidemark.node.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The real machine as the {@link Environment} of one command. A worker starts when it gets its first task. */
public class LocalEnvironment implements Environment, AutoCloseable {
    private static final int WORKERS = 8;

    private final ExecutorService workers;
    private final SecureRandom random = new SecureRandom();

    /** @param tool names the worker threads */
    public LocalEnvironment(String tool) {
        workers = Executors.newFixedThreadPool(WORKERS, Threads.numberedDaemons(tool));
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void sleep(long ms) throws IOException {
        try {
            Thread.sleep(Math.max(0, ms));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public long random() {
        return random.nextLong();
    }

    @Override
    public void execute(Runnable task) {
        workers.execute(task);
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
