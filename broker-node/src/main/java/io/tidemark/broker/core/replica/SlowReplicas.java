package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps slow replicas out of the ISR of one leader epoch, until they keep up or the ISR needs them (B24). Times are monotonic milliseconds.
 */
final class SlowReplicas {
    /** How long a replica that was late again and again must keep up before its first return. */
    private static final long FIRST_PROBATION_MS = 5_000;

    /** A replica that is slow again within this time after its return must keep up for twice as long. */
    private static final long RELAPSE_MS = 60_000;

    enum Kind {
        /** The replica has stood still once. It returns as soon as it has caught up. */
        ONCE,
        /** It is late again and again, and must keep up for a while before it returns. */
        OFTEN,
        /** It has no connection, as after a kill, so it is not called slow. It returns like one that was late once. */
        DISCONNECTED
    }

    private static final class Slow {
        private boolean out;
        private Kind kind;
        private long brokerEpoch;
        private long sinceMs;
        private long lateMs;
        private long probationMs;
        private long returnedMs = FollowerProgress.NEVER;

        /** True if the replica has fetched a record in time since it was last late. */
        private boolean proven;

        /** The size of the ISR without this replica, when it was found slow. */
        private int others;

        private String reason;
    }

    private final long lagTimeMaxMs;
    private final Map<Integer, Slow> known = new TreeMap<>();

    SlowReplicas(long lagTimeMaxMs) {
        this.lagTimeMaxMs = lagTimeMaxMs;
    }

    boolean keepsOut(int replica) {
        Slow slow = known.isEmpty() ? null : known.get(replica);
        return slow != null && slow.out;
    }

    /** True if the ISR can do without this replica, which need not be a member. */
    boolean dispensable(int replica, PartitionState partition, Map<Integer, BrokerView> brokers) {
        List<Integer> others = others(replica, partition);
        int fewest = partition.smallestVoluntaryIsr();
        Slow slow = known.get(replica);
        boolean fallen = slow != null && others.size() == fewest && fewest < slow.others;
        BrokerView own = brokers.get(replica);
        if (own == null || !own.active() || !partition.isEnoughByChoice(others) || fallen || partition.reassigning()) {
            return false;
        }
        Set<String> racks = others.stream()
                .map(brokers::get)
                .filter(Objects::nonNull)
                .map(BrokerView::countedRack)
                .collect(Collectors.toSet());
        return racks.size() > 1 || racks.contains(own.countedRack());
    }

    private List<Integer> others(int replica, PartitionState partition) {
        return partition.isr().stream()
                .filter(member -> member != replica && !keepsOut(member))
                .toList();
    }

    /** Keeps a {@link #dispensable} replica out from now on. */
    void found(BrokerView replica, PartitionState partition, Kind kind, String reason, long nowMs) {
        Slow slow = known.computeIfAbsent(replica.id(), id -> new Slow());
        boolean relapse = nowMs - slow.returnedMs < RELAPSE_MS;
        long firstMs = relapse || kind == Kind.OFTEN ? FIRST_PROBATION_MS : 0;
        slow.probationMs = Math.min(lagTimeMaxMs, Math.max(firstMs, relapse ? 2 * slow.probationMs : 0));
        slow.out = true;
        slow.kind = kind;
        slow.brokerEpoch = replica.epoch();
        slow.sinceMs = nowMs;
        slow.others = others(replica.id(), partition).size();
        slow.reason = reason;
        late(replica.id(), nowMs);
    }

    /** Starts the probation of a replica that is kept out again. */
    void late(int replica, long nowMs) {
        Slow slow = known.get(replica);
        slow.lateMs = nowMs;
        slow.proven = false;
    }

    /** A replica that is kept out has fetched in time; if it had no connection, it has one again. */
    void inTime(int replica) {
        Slow slow = known.get(replica);
        slow.proven = true;
        slow.kind = slow.kind == Kind.DISCONNECTED ? Kind.ONCE : slow.kind;
    }

    /** False if a replica that is kept out only has to catch up. */
    boolean onProbation(int replica) {
        return known.get(replica).probationMs > 0;
    }

    /** The reason of the proposal that removes a replica that is kept out. */
    String reason(int replica) {
        Slow slow = known.get(replica);
        return slow.kind == Kind.DISCONNECTED
                ? "replica " + replica + " has no connection to the leader: " + slow.reason
                : QuorumCommand.IsrProposal.slow(replica, slow.reason);
    }

    /** Why a replica that is kept out is not in the ISR. */
    Explanation.Absence absence(int replica) {
        return known.get(replica).kind == Kind.DISCONNECTED
                ? Explanation.Absence.DISCONNECTED
                : Explanation.Absence.SLOW;
    }

    /** Lets replicas return that have kept up or are needed. A broker that was fenced or restarted starts afresh. */
    void review(PartitionState partition, Map<Integer, BrokerView> brokers, long nowMs) {
        if (known.isEmpty()) {
            return;
        }
        known.entrySet().removeIf(entry -> {
            BrokerView view = brokers.get(entry.getKey());
            return view == null || !view.active() || view.epoch() != entry.getValue().brokerEpoch;
        });
        known.forEach((replica, slow) -> {
            if (slow.out && (nowMs >= returnsAtMs(slow) || !dispensable(replica, partition, brokers))) {
                slow.out = false;
                slow.returnedMs = nowMs;
            }
        });
    }

    /** Without new records a replica cannot show that it keeps up, so it waits for the longest time. */
    private long returnsAtMs(Slow slow) {
        return slow.lateMs + (slow.proven ? slow.probationMs : lagTimeMaxMs);
    }

    long nextDeadlineMs() {
        long next = Long.MAX_VALUE;
        if (!known.isEmpty()) {
            for (Slow slow : known.values()) {
                next = slow.out ? Math.min(next, returnsAtMs(slow)) : next;
            }
        }
        return next;
    }

    List<Explanation.Slow> explain(long nowMs) {
        List<Explanation.Slow> all = new ArrayList<>();
        known.forEach((replica, slow) -> {
            if (slow.out && slow.kind != Kind.DISCONNECTED) {
                all.add(new Explanation.Slow(
                        replica, slow.reason, nowMs - slow.sinceMs, nowMs - slow.lateMs, slow.probationMs));
            }
        });
        return all;
    }
}
