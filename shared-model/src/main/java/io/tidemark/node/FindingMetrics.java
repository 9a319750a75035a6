package io.tidemark.node;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.model.MonoTime;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reports how many findings of each kind a node has. Only a scrape starts a count. The count runs on another thread, and
 * only one at a time, because a hanging disk blocks it and must not take all other metrics away.
 */
final class FindingMetrics implements MetricSource {
    private static final MetricName NAME = MetricName.of("tidemark", "Health", "Findings");
    /** After this time a scrape takes the result of the count before. */
    private static final long PATIENCE_MS = 1_000;
    /** A count that lasts longer shows that the node is stuck. */
    static final long STUCK_MS = 10_000;

    private final HealthFindings findings;
    private final Executor threads;
    private final MonoClock clock;

    private CompletableFuture<Void> counting = CompletableFuture.completedFuture(null);
    private volatile MonoTime started;
    private volatile Map<FindingKind, Integer> last = Map.of();

    FindingMetrics(HealthFindings findings, Executor threads, MonoClock clock) {
        this.findings = findings;
        this.threads = threads;
        this.clock = clock;
    }

    @Override
    public void collect(MetricSink sink) {
        if (sink.makesBeans()) {
            return;
        }
        Map<FindingKind, Integer> counts = new EnumMap<>(FindingKind.class);
        try {
            Uninterruptibles.getUninterruptibly(count(), PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            if (clock.now().since(started) > STUCK_MS) {
                counts.put(FindingKind.NODE_STUCK, 1);
            }
        } catch (ExecutionException e) {
            counts.put(FindingKind.NODE_STUCK, 1);
        }
        counts.putAll(last);
        counts.forEach((kind, count) -> sink.gauge(NAME.with("kind", kind.label()), count));
    }

    private synchronized CompletableFuture<Void> count() {
        if (counting.isDone()) {
            started = clock.now();
            counting = CompletableFuture.runAsync(() -> last = findings.count(), threads);
        }
        return counting;
    }
}
