package io.tidemark.drill.judge;

import io.tidemark.drill.plan.Action;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the fault that explains a change of leader or ISR:
 * <ul>
 * <li>A broker leaves an ISR: a recent fault of that broker, or a recent network fault of the leader that it fetches
 * from.
 * <li>A broker rejoins an ISR: any earlier fault of that broker, or any earlier network fault of the leader.
 * <li>The leader changes: a recent fault of the old or the new leader. If the old leader left the ISR in the same
 * change, the fault that explains this explains both. Leadership may return to the preferred replica at any later time.
 * <li>The leader gives way to a replica with a longer log (B26): any earlier fault of that replica.
 * <li>The drill requested the change: the request explains it.
 * </ul>
 */
public final class ChangeCause {
    /**
     * How long a fault explains changes after its end: a session may still time out, or a follower may still be found
     * to lag.
     */
    private static final long GRACE_MS = 15_000;

    private static final Set<Action> CABLES = Set.of(Action.UNPLUG, Action.CUT, Action.IMPAIR);

    private ChangeCause() {}

    /** True if the leader or the ISR changed; other changes of a partition need no explanation. */
    public static boolean isNeeded(Change change) {
        return change.before() != null && change.after().differsFrom(change.before());
    }

    /** Returns the description of the fault that explains the change; empty if there is none. */
    public static Optional<String> of(Change change, List<Fault> faults) {
        Optional<Fault> asked = faults.stream()
                .filter(fault -> fault.startMs() <= change.timeMs() && asksFor(fault, change))
                .reduce((first, second) -> second);
        if (asked.isPresent()) {
            return asked.map(Fault::words);
        }
        if (givesWay(change)) {
            return ever(change.after().leader(), change.timeMs(), faults).map(Fault::words);
        }
        Set<String> words = new HashSet<>();
        for (int broker : left(change)) {
            Optional<Fault> fault = recent(broker, change.timeMs(), faults)
                    .or(() -> recent(change.before().leader(), change.timeMs(), ofCables(faults)));
            if (fault.isEmpty()) {
                return Optional.empty();
            }
            words.add(fault.get().words());
        }
        for (int broker : joined(change)) {
            Optional<Fault> fault = ever(broker, change.timeMs(), faults)
                    .or(() -> ever(change.after().leader(), change.timeMs(), ofCables(faults)));
            if (fault.isEmpty()) {
                return Optional.empty();
            }
            words.add(fault.get().words());
        }
        // If the old leader left the ISR, the loop above has explained the new leader too.
        if (change.before().leader() != change.after().leader()
                && !left(change).contains(change.before().leader())) {
            Optional<Fault> fault = leads(change, faults);
            if (fault.isEmpty()) {
                return Optional.empty();
            }
            words.add(fault.get().words());
        }
        return Optional.of(String.join("; ", words));
    }

    /** Only for a longer log does a leader propose a successor from outside the ISR. */
    private static boolean givesWay(Change change) {
        return change.kind().equals("AlterPartition")
                && joined(change).contains(change.after().leader());
    }

    private static Optional<Fault> leads(Change change, List<Fault> faults) {
        int before = change.before().leader();
        int after = change.after().leader();
        Optional<Fault> fault =
                recent(before, change.timeMs(), faults).or(() -> recent(after, change.timeMs(), faults));
        boolean preferred = change.after().replicas().indexOf(after) == 0;
        if (fault.isPresent() || !preferred) {
            return fault;
        }
        return ever(after, change.timeMs(), faults).or(() -> ever(before, change.timeMs(), faults));
    }

    private static List<Fault> ofCables(List<Fault> faults) {
        return faults.stream().filter(fault -> CABLES.contains(fault.action())).toList();
    }

    private static boolean asksFor(Fault fault, Change change) {
        if (fault.action() == Action.BALANCE) {
            // A replica that leaves the ISR and stays assigned is no part of a move.
            return change.timeMs() <= fault.endMs()
                    && (change.kind().equals("MoveReplicas")
                            || !change.before().replicas().equals(change.after().replicas()));
        }
        boolean same = fault.partition().equals(change.partition().toString())
                || fault.partition().equals(change.partition().topic());
        if (!same) {
            return false;
        }
        return switch (fault.action()) {
            // A reassignment changes the ISR in several steps: replicas are added, catch up, and are removed.
            case REASSIGN ->
                change.kind().equals("AlterReassignments")
                        || !change.before().replicas().equals(change.after().replicas())
                        || (fault.nodes().containsAll(joined(change))
                                && left(change).isEmpty());
            // Without a metadata log the cause is unknown, and only a new leader can come from an election.
            case ELECT ->
                change.kind().equals("ElectLeaders")
                        || (change.kind().isEmpty()
                                && change.before().leader() != change.after().leader());
            case CONFIGURE -> change.kind().equals("AlterConfigs");
            default -> false;
        };
    }

    private static Set<Integer> left(Change change) {
        Set<Integer> left = new HashSet<>(change.before().isr());
        left.removeAll(change.after().isr());
        return left;
    }

    private static Set<Integer> joined(Change change) {
        Set<Integer> joined = new HashSet<>(change.after().isr());
        joined.removeAll(change.before().isr());
        return joined;
    }

    /** Returns the last fault of the broker that began before the time and was still active or ended shortly before. */
    private static Optional<Fault> recent(int broker, long timeMs, List<Fault> faults) {
        return ever(
                broker,
                timeMs,
                faults.stream()
                        .filter(fault -> timeMs <= fault.endMs() + GRACE_MS)
                        .toList());
    }

    /** Returns the last fault of the broker that began before the time. */
    private static Optional<Fault> ever(int broker, long timeMs, List<Fault> faults) {
        return faults.stream()
                .filter(fault -> fault.startMs() <= timeMs
                        && fault.nodes().contains(broker)
                        && fault.action() != Action.REASSIGN
                        && fault.action().accounts())
                .reduce((first, second) -> second);
    }
}
