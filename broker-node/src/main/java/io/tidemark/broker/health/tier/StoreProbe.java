package io.tidemark.broker.health.tier;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Finds out with tiny reads whether the store answers. Other calls show a frozen store only at their deadlines, which
 * must leave time for large objects, and an idle broker makes no call at all. Thread-safe, and no method blocks.
 */
public final class StoreProbe {
    /** Calls to the store have failed for {@code ms}. */
    record Failure(long ms, String reason) {}

    private final Supplier<CompletableFuture<?>> read;
    private final LongSupplier clockMs;

    /** Completes once the store has answered well, or has failed for long enough. Null unless probes are being sent. */
    private CompletableFuture<Void> verdict;

    private long sinceMs;
    private boolean underWay;
    private String reason;

    /** @param clockMs is monotonic */
    public StoreProbe(Supplier<CompletableFuture<?>> read, LongSupplier clockMs) {
        this.read = read;
        this.clockMs = clockMs;
    }

    /** Sends probes until one succeeds. The future completes when {@link #failure} is up to date. */
    public synchronized CompletableFuture<Void> check() {
        if (verdict != null) {
            return verdict;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        verdict = next;
        sinceMs = clockMs.getAsLong();
        reason = "it does not answer";
        send();
        return next;
    }

    /** Repeats a probe that has failed. Call it about once a second. */
    public synchronized void tick() {
        if (verdict != null && !underWay) {
            send();
        }
        if (failure().isPresent()) {
            verdict.complete(null);
        }
    }

    synchronized Optional<Failure> failure() {
        long ms = clockMs.getAsLong() - sinceMs;
        return verdict == null || ms < TieredReplica.LASTING_MS
                ? Optional.empty()
                : Optional.of(new Failure(ms, reason));
    }

    private void send() {
        underWay = true;
        read.get().whenComplete((content, thrown) -> answered(thrown));
    }

    private synchronized void answered(Throwable thrown) {
        underWay = false;
        if (thrown == null) {
            CompletableFuture<Void> reached = verdict;
            verdict = null;
            reached.complete(null);
        } else {
            reason = String.valueOf((thrown instanceof CompletionException ? thrown.getCause() : thrown).getMessage());
        }
    }
}
