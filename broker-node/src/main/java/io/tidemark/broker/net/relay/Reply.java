package io.tidemark.broker.net.relay;

import com.google.common.base.Suppliers;
import io.tidemark.node.SocketErrors;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The future answer of one broker to a call of {@link Relay}. The thread that awaits it decodes it, not an event loop.
 */
public final class Reply<T> {
    private final int broker;
    private final long sentNanos = System.nanoTime();
    private final CompletableFuture<Supplier<T>> outcome;

    private Reply(int broker, CompletableFuture<Supplier<T>> outcome) {
        this.broker = broker;
        this.outcome = outcome;
    }

    static <R, T> Reply<T> of(int broker, CompletableFuture<R> raw, Function<R, T> decode) {
        return new Reply<>(broker, raw.thenApply(received -> Suppliers.memoize(() -> decode.apply(received))));
    }

    /** True once the broker has answered, or the request has failed. */
    public boolean done() {
        return outcome.isDone();
    }

    /** True if the broker has refused the request, or could not be reached. */
    public boolean failed() {
        return outcome.isCompletedExceptionally();
    }

    /** The time since the request was sent. */
    public long ageMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
    }

    /** Waits until the request is that old. Throws IOException with a sentence that names the broker. */
    public T await(long patienceMs) throws IOException {
        String silent = "broker " + broker + " does not answer";
        try {
            return outcome.get(patienceMs - ageMs(), TimeUnit.MILLISECONDS).get();
        } catch (ExecutionException e) {
            throw new IOException(
                    silent + ": " + SocketErrors.plain(e.getCause().getMessage()), e);
        } catch (TimeoutException e) {
            throw new IOException(silent + " in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("this broker is stopping", e);
        }
    }

    /** Like {@link #await}, but holds no thread. The result is empty if the broker does not answer in time. */
    public CompletableFuture<Optional<T>> within(long patienceMs, Executor decoder) {
        return outcome.copy()
                .orTimeout(patienceMs - ageMs(), TimeUnit.MILLISECONDS)
                .handleAsync((answer, failure) -> Optional.ofNullable(answer).map(Supplier::get), decoder);
    }
}
