package io.tidemark.common.client;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Gives a tool its clock, random numbers and worker threads. The simulation replaces all three. */
public interface Environment extends Executor {
    /** Returns monotonic milliseconds. */
    long nowMs();

    void sleep(long ms) throws IOException;

    long random();

    /** Returns 16 random hexadecimal digits, for a file name or a token. */
    default String randomName() {
        return HexFormat.of().toHexDigits(random());
    }

    /** Starts a task on a worker. {@link #await} returns its result. */
    default <T> Future<T> start(Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        execute(result);
        return result;
    }

    /** Waits for a task, and throws its failure. */
    static <T> T await(Future<T> task) throws IOException {
        try {
            return Uninterruptibles.getUninterruptibly(task);
        } catch (ExecutionException e) {
            Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
            Throwables.throwIfUnchecked(e.getCause());
            throw new IOException(e.getCause());
        }
    }
}
