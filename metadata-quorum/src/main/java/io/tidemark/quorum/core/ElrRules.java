package io.tidemark.quorum.core;

import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Derives the ELR that goes with an ISR. A member of the ELR may be elected when the
 * ISR is empty (R7.41, B1).
 *
 * <p>Only <em>proven</em> members count in elections. A member is proven if it is known to have every record that
 * can have been exposed to consumers. The argument:
 *
 * <ol>
 *   <li>While a leader acts on |ISR| >= min, its high watermark waits for every ISR member, and a member that leaves
 *       such an ISR enters the ELR only by the change that takes |ISR| below min. While a leader acts on |ISR| below
 *       min, its high watermark does not move. So a replica that enters the ELR without a restart has the exposed
 *       prefix of the log. It keeps that prefix, because it truncates only to match a leader, and the leader has it
 *       too.
 *   <li>The floor is an upper bound of the exposed prefix, from the record that makes it known until |ISR| >= min. The
 *       leader reports max(high watermark, start of its epoch). The high watermark bounds what this leader has exposed,
 *       and the leader holds it there from the report until the partition epoch has moved. What earlier leaders exposed
 *       lies below the start of this leader's epoch. Equal LE and PE ensure that the report is about this period below
 *       min.
 *   <li>Two logs with the same epoch at an offset agree up to it. So a log whose record before the floor has the
 *       floor's epoch has the exposed prefix ({@link ReplicaReport#holds}), even if it lost records in the meantime.
 * </ol>
 *
 * The argument never counts replicas. It needs only that the leader and the controller judge one partition epoch alike,
 * so it also holds where "min" includes a number of racks (RK1).
 *
 * <p>A broker that returns leaves the ISR. If its log is intact ({@link ReturnedLogs}), its ELR membership stays as it was, proven
 * or not: a clean shutdown proves nothing that was not known before it (trap C7). If not, the ELR membership is judged by the
 * floor <em>before</em> the change:
 *
 * <pre>
 *   floor known, report holds        proven
 *   floor known, report does not     the ELR membership is lost; its report stays, and the broker is in the last-known ELR
 *   floor not known                  waits with its report to be judged in the record that makes the floor known
 * </pre>
 *
 * A replica goes on fetching after its report, for as long as there is a leader. So the change that empties the ISR
 * marks the stored reports as outdated, and their replicas report again before an unclean election (R7.76).
 */
final class ElrRules {
    private final PartitionState before;
    /** The floor by which reports are judged. */
    private Floor floor;

    private ReplicaReport returned;
    private boolean intact;
    private Set<Integer> forgotten = Set.of();

    /**
     * @param elr in replica order (B2)
     * @param reports of ELR members that wait for the floor, of replicas that have lost their eligibility, and of outsiders
     */
    record Beside(List<Integer> elr, List<ReplicaReport> reports) {
        static final Beside NONE = new Beside(List.of(), List.of());

        /** Members of the ELR that may be elected. */
        List<Integer> proven() {
            return elr.stream()
                    .filter(member -> reports.stream().noneMatch(report -> report.brokerId() == member))
                    .toList();
        }

        /** Replicas that have lost their eligibility because their report does not hold the floor. */
        List<Integer> lost() {
            return reports.stream()
                    .filter(report -> !report.isOfOutsider())
                    .map(ReplicaReport::brokerId)
                    .filter(broker -> !elr.contains(broker))
                    .toList();
        }
    }

    ElrRules(PartitionState before) {
        this.before = before;
        this.floor = before.floor();
    }

    /** Sets the floor that this change makes known. */
    void floor(Floor value) {
        floor = value;
    }

    /** A new incarnation of the broker has returned with this log, or a running one has reported it. */
    void returned(ReplicaReport report, boolean logIntact) {
        // A broker that has lost a log creates an empty one, which says nothing about the past.
        ReplicaReport earlier = before.report(report.brokerId());
        returned = earlier == null || earlier.unwritten() ? report : report.maybeWritten();
        intact = logIntact;
    }

    /** These brokers will not return: their logs are of no use. */
    void forget(Set<Integer> brokers) {
        forgotten = brokers;
    }

    /** @param enough true if records may commit with that ISR */
    Beside beside(List<Integer> isr, List<Integer> replicas, boolean enough) {
        if (enough) {
            return Beside.NONE;
        }
        boolean outdates = isr.isEmpty() && !before.isr().isEmpty();
        List<Integer> elr = new ArrayList<>();
        List<ReplicaReport> reports = new ArrayList<>();
        for (int replica : replicas) {
            if (isr.contains(replica) || forgotten.contains(replica)) {
                continue;
            }
            boolean wasMember = before.isr().contains(replica) || before.elr().contains(replica);
            ReplicaReport doubted = doubted(replica, outdates);
            if (doubted == null) {
                if (wasMember) {
                    elr.add(replica);
                }
            } else if (doubted.isOfOutsider()) {
                if (isr.isEmpty()) {
                    reports.add(doubted); // under a leader, its log changes
                }
            } else if (wasMember && doubted.holds(floor)) {
                elr.add(replica);
            } else {
                if (wasMember && floor.kind() != Floor.Kind.KNOWN) {
                    elr.add(replica);
                }
                reports.add(doubted);
            }
        }
        return new Beside(List.copyOf(elr), List.copyOf(reports));
    }

    /**
     * Returns the report by which the replica's ELR membership is judged. Null if that is proven, or if it has neither a membership
     * nor report.
     *
     * @param outdates true if this change outdates the stored reports
     */
    private ReplicaReport doubted(int replica, boolean outdates) {
        ReplicaReport known = before.report(replica);
        if (returned == null || returned.brokerId() != replica) {
            return known != null && outdates ? known.asOutdated() : known;
        }
        if (known != null) {
            return returned.replacing(known);
        }
        boolean wasMember = before.isr().contains(replica) || before.elr().contains(replica);
        return (wasMember ? !intact : returned.isOfOutsider()) ? returned : null;
    }
}
