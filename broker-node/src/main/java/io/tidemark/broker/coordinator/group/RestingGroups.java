package io.tidemark.broker.coordinator.group;

import com.google.common.collect.Comparators;
import io.tidemark.broker.coordinator.group.GroupLedger.Resting;
import io.tidemark.config.ClientLimit;
import io.tidemark.node.MonoClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the groups that have rested longest, when a request needs their room (B43). Thread-safe. */
final class RestingGroups {
    private static final Logger LOG = LoggerFactory.getLogger(RestingGroups.class);
    private static final int MOST_AT_ONCE = 500;

    /** A search visits every group, so refused requests do not repeat a vain one before this time. */
    private static final long SEARCH_AGAIN_MS = 1_000;

    private final MonoClock clock;
    private final LongSupplier restedBeforeMs;
    private final Function<String, CompletableFuture<Boolean>> deletion;
    private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);
    private long nextSearchMs = Long.MIN_VALUE;

    /**
     * @param restedBeforeMs returns the wall time before which a group must have had its last record; negative if no
     *     group may be deleted now
     * @param deletion deletes a group unless it has members, and tells whether it did
     */
    RestingGroups(MonoClock clock, LongSupplier restedBeforeMs, Function<String, CompletableFuture<Boolean>> deletion) {
        this.clock = clock;
        this.restedBeforeMs = restedBeforeMs;
        this.deletion = deletion;
    }

    /** Starts to free that much of a limit, or as much as it can. Returns false if no group is being deleted. */
    synchronized boolean delete(Collection<GroupLedger> ledgers, ClientLimit limit, long wanted) {
        long nowMs = clock.now().ms();
        if (!underWay.isDone() || nowMs < nextSearchMs) {
            return !underWay.isDone();
        }
        long beforeMs = restedBeforeMs.getAsLong();
        List<Resting> oldest = ledgers.stream()
                .filter(ledger -> ledger.loaded)
                .flatMap(ledger -> ledger.resting(beforeMs, nowMs).stream())
                .filter(group -> group.weight(limit) > 0)
                .collect(Comparators.least(MOST_AT_ONCE, Comparator.comparingLong(Resting::sinceMs)));
        List<CompletableFuture<?>> deletions = new ArrayList<>();
        long freed = 0;
        for (Resting group : oldest) {
            if (freed < wanted && group.ledger().leave(group.id(), nowMs)) {
                freed += group.weight(limit);
                deletions.add(deletion.apply(group.id()).whenComplete((deleted, failure) -> ended(group, deleted)));
            }
        }
        underWay = CompletableFuture.allOf(deletions.toArray(CompletableFuture[]::new));
        nextSearchMs = deletions.isEmpty() ? nowMs + SEARCH_AGAIN_MS : nowMs;
        return !deletions.isEmpty();
    }

    /** {@code deleted} is null after a failure. */
    private void ended(Resting group, Boolean deleted) {
        group.ledger().left(group.id(), clock.now().ms());
        if (Boolean.TRUE.equals(deleted)) {
            LOG.info(
                    "deleted the group {} with its offsets to make room for others: it has rested since {}",
                    group.id(),
                    Instant.ofEpochMilli(group.sinceMs()));
        }
    }
}
