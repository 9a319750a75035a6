package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ElectFromReports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when a balanced election goes ahead without the reports of outsiders that it does not need for the committed
 * records (R7.73): when none of them is live, or after {@link #LIMIT_MS}. The image alone cannot tell that, because a
 * broker that is starting is fenced like one that has died. A new active controller begins every wait anew.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class ReportWaits {
    /** The longest time for which such outsiders hold up an election, milliseconds. */
    public static final long LIMIT_MS = 10_000;

    /** Time between two searches through the partitions without a leader, milliseconds. */
    static final long SEARCH_MS = 250;

    /** When each broker registered, until it is unfenced. It has no session before its first heartbeat. */
    private final Map<Integer, MonoTime> starting = new HashMap<>();

    /** Since when each election has waited for nothing but outsiders. */
    private Map<PartitionId, MonoTime> waiting = Map.of();

    /** Null before the first search. */
    private MonoTime searched;

    /** This node begins a term as the active controller. */
    public void activate() {
        starting.clear();
        waiting = Map.of();
        searched = null;
    }

    public void decided(QuorumCommand command, MonoTime now) {
        if (command instanceof QuorumCommand.RegisterBroker register) {
            starting.put(register.brokerId(), now);
        } else if (command instanceof QuorumCommand.UnfenceBroker unfence) {
            starting.remove(unfence.broker().brokerId());
        }
    }

    /** Returns the command that holds the elections whose wait is over, if there are any. */
    public Optional<ElectFromReports> due(
            ClusterImage applied, OutOfService outOfService, Predicate<BrokerState> sessionAlive, MonoTime now) {
        if (searched != null && now.since(searched) < SEARCH_MS) {
            return Optional.empty();
        }
        searched = now;
        starting.values().removeIf(registered -> now.since(registered) >= LIMIT_MS);
        Map<PartitionId, MonoTime> stillWaiting = new HashMap<>();
        List<PartitionId> over = new ArrayList<>();
        for (PartitionId id : applied.leaderless()) {
            if (OutsiderReports.election(applied, outOfService, id).isPresent()) {
                MonoTime since = waiting.getOrDefault(id, now);
                stillWaiting.put(id, since);
                if (now.since(since) >= LIMIT_MS
                        || !expectsReport(applied, outOfService, applied.partition(id), sessionAlive)) {
                    over.add(id);
                }
            }
        }
        waiting = stillWaiting;
        List<PartitionId> first =
                over.stream().sorted().limit(EntryBound.USUAL.changes()).toList();
        return first.isEmpty() ? Optional.empty() : Optional.of(new ElectFromReports(first));
    }

    /** True if a replica has not reported yet, and could lead now or once its broker has started. */
    private boolean expectsReport(
            ClusterImage image, OutOfService outOfService, PartitionState state, Predicate<BrokerState> sessionAlive) {
        for (int replica : state.replicas()) {
            BrokerState broker = image.broker(replica);
            if (broker != null
                    && state.report(replica) == null
                    && !outOfService.barsFromLeading(image, state, replica)
                    && (starting.containsKey(replica)
                            || broker.active()
                            || !broker.shuttingDown() && sessionAlive.test(broker))) {
                return true;
            }
        }
        return false;
    }
}
