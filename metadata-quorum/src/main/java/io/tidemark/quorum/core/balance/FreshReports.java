package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.HashSet;
import java.util.Set;

/**
 * Makes the {@link Balancer} wait briefly for new load reports when a broker begins to retire (D13). Every broker
 * reports then, and its previous report may show replicas as much smaller than they are.
 */
final class FreshReports {
    /**
     * A broker looks for an occasion to report once a second. One that takes longer must not hold up the retirement.
     */
    private static final long PATIENCE_MS = 3_000;

    private final Set<Integer> awaited = new HashSet<>();
    private Set<Integer> retiring = Set.of();
    private long untilMs;

    void received(ClusterImage image, QuorumQuery.Load part, MonoTime now) {
        see(image, now);
        if (part.first() + part.replicas().size() >= part.total()) {
            awaited.remove(part.brokerId());
        }
    }

    boolean areAwaited(ClusterImage image, MonoTime now) {
        see(image, now);
        return !awaited.isEmpty() && now.ms() < untilMs;
    }

    private void see(ClusterImage image, MonoTime now) {
        if (!retiring.containsAll(image.retiring())) {
            awaited.clear();
            image.brokers().values().stream().filter(BrokerState::active).forEach(broker -> awaited.add(broker.id()));
            untilMs = now.ms() + PATIENCE_MS;
        }
        retiring = image.retiring();
    }
}
