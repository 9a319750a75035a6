package io.tidemark.broker.health;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import io.tidemark.node.MonoClock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Measures for how long one open transaction has kept {@code read_committed} consumers at the same offset of a partition
 * that this broker leads. The timestamps of the records cannot tell that, because their producer sets them.
 */
public final class StableOffsetWatch implements MetricSource {
    /** The time between two calls of {@link #look}. */
    public static final long EVERY_MS = 15_000;
    /** Five times the default timeout of a transaction. */
    static final long BLOCKS_MS = 300_000;

    private static final long PATIENCE_MS = 2_000;

    /** @param since the first look that found the last stable offset there */
    record Held(String partition, StableOffsetHold hold, MonoTime since) {}

    private final MonoClock clock;
    private final Function<StableOffsetHold, String> words;
    private volatile Map<PartitionId, Held> held = Map.of();

    StableOffsetWatch(MonoClock clock, Function<StableOffsetHold, String> words) {
        this.clock = clock;
        this.words = words;
    }

    public StableOffsetWatch(CoordinatorWatch coordinators) {
        this(MonoClock.SYSTEM, coordinators::words);
    }

    /** Waits for the loops, so it must not be called on one. Changes nothing while a loop is blocked. */
    public void look(Partitions partitions) {
        Map<PartitionId, Held> found = new HashMap<>();
        for (Map<PartitionId, Held> ofLoop : OnLoops.askThoseThatTurn(partitions.loops(), this::ofLoop, PATIENCE_MS)) {
            if (ofLoop == null) {
                return;
            }
            found.putAll(ofLoop);
        }
        saw(found);
    }

    private Map<PartitionId, Held> ofLoop(PartitionLoop loop) {
        Map<PartitionId, Held> found = new HashMap<>();
        for (PartitionHost host : loop.hosts()) {
            if (host.replica() != null && host.replica().leads() && !host.hidden()) {
                StableOffsetHold hold = StableOffsetHold.byTransaction(host);
                if (hold != null) {
                    found.put(host.id(), new Held(host.name().toString(), hold, clock.now()));
                }
            }
        }
        return found;
    }

    void saw(Map<PartitionId, Held> found) {
        Map<PartitionId, Held> next = new HashMap<>(found);
        next.replaceAll((id, now) -> {
            Held before = held.get(id);
            return before != null && before.hold.stableOffset() == now.hold.stableOffset()
                    ? new Held(now.partition, now.hold, before.since)
                    : now;
        });
        held = next;
    }

    /** Names the partitions whose readers have waited for long, the longest first. */
    public List<String> warnings() {
        MonoTime now = clock.now();
        return WarningsPage.shortened(held.values().stream()
                .filter(one -> now.since(one.since) > BLOCKS_MS)
                .sorted(Comparator.comparingLong((Held one) -> one.since.ms()).thenComparing(Held::partition))
                .map(one -> one.partition + ": a transaction has blocked readers for "
                        + ExplanationText.time(now.since(one.since)) + ": " + words.apply(one.hold)
                        + ". See docs/transactions.md#why-does-a-consumer-not-advance")
                .toList());
    }

    @Override
    public void collect(MetricSink sink) {
        MonoTime now = clock.now();
        sink.gauge(
                MetricName.of("tidemark.server", "Transactions", "LongestHeldStableOffsetMs"),
                held.values().stream()
                        .mapToLong(one -> now.since(one.since))
                        .max()
                        .orElse(0));
    }
}
