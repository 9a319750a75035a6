package io.tidemark.console;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.console.api.Routes;
import io.tidemark.console.http.Refusal;
import io.tidemark.node.Threads;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Runs the console's API calls on two threads, because they block and its event loop must not. Calls of one
 * {@link Routes.Kind} run one at a time, except {@code PAGE}, so one slow kind cannot take both threads. Thread-safe.
 */
final class Workers implements AutoCloseable {
    private static final int MOST_WAITING = 64;

    /** The queue of one kind: {@code places} bounds its unfinished calls, and {@code last} ends with the newest. */
    private static final class Lane {
        final Semaphore places = new Semaphore(MOST_WAITING);
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    }

    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(2, Threads.numberedDaemons("console-worker"));
    private final Map<Routes.Kind, Lane> lanes = new EnumMap<>(Routes.Kind.class);

    /** The result fails with a Refusal if too many calls of that kind wait. */
    synchronized <T> CompletableFuture<T> run(Routes.Kind kind, Supplier<T> work) {
        Lane lane = lanes.computeIfAbsent(kind, first -> new Lane());
        if (threads.isShutdown() || !lane.places.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    Refusal.unavailable("the console of this broker is busy; try again, or use another broker's"));
        }
        CompletableFuture<T> result = kind == Routes.Kind.PAGE
                ? CompletableFuture.supplyAsync(work, threads)
                : lane.last.thenApplyAsync(before -> work.get(), threads);
        lane.last = result.handle((value, failure) -> {
            lane.places.release();
            return null;
        });
        return result;
    }

    void every(Duration pause, Routes.Kind kind, Runnable work) {
        threads.scheduleWithFixedDelay(
                () -> run(kind, () -> {
                    work.run();
                    return null;
                }),
                pause.toMillis(),
                pause.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(threads, Duration.ofSeconds(1))) {
            LoggerFactory.getLogger(Workers.class).debug("the broker stops without waiting for a call of the console");
        }
    }
}
