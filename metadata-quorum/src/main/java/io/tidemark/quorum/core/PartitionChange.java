package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Builds at most one record from a requested change of a partition. Nothing else builds such records (R7.40).
 *
 * <p>The steps, in this order: drop brokers from the requested ISR that are not replicas (B2); complete a reassignment
 * if its conditions are met (R7.63); derive the ELR that goes with the ISR (R7.41); elect the leader; derive the ELR
 * again, for the ISR after the election (B21); name the leader again if a replica leaves (R7.63); then the last-known
 * ELR (R7.44), the assignment, the recovery state and the floor (B1). The record names only fields that change, and
 * there is no record if none does.
 */
final class PartitionChange {
    private final PartitionState before;
    private final IntPredicate acceptable;
    private LeaderElection.Mode mode = LeaderElection.Mode.ONLINE;
    private List<Integer> targetIsr;
    private Assignment target;
    private int minIsr;
    private RackRule racks;
    private int waivedTo;
    private final ElrRules eligible;
    private Floor floor;
    private boolean recovering;
    private boolean always;
    private boolean namingLeader;
    private boolean longerLog;
    private boolean rewinding;
    private PlacementChoice placing;
    private boolean sourceGone;

    /** Replicas in order of preference, and which of them a reassignment is adding and removing. */
    record Assignment(List<Integer> replicas, List<Integer> adding, List<Integer> removing) {
        static Assignment of(PartitionState state) {
            return new Assignment(state.replicas(), state.adding(), state.removing());
        }

        /** Returns the effective min ISR that the partition has with these replicas (B3). */
        int minIsr(ClusterImage image, PartitionState state) {
            return image.effectiveMinIsr(
                    image.anyTopic(state.id().topicId()).name(), size(), replicas.size() - adding.size());
        }

        /** Number of replicas after the reassignment. */
        int size() {
            return replicas.size() - removing.size();
        }

        /** Returns the rule of racks that the fold will derive for a partition that gets this assignment. */
        RackRule racks(ClusterImage image, PartitionState state) {
            int configured = RackSettings.configured(
                    image, image.anyTopic(state.id().topicId()).name());
            return state.racks().derived(configured, replicas, adding, removing, state.isr(), image.racks());
        }

        /**
         * Returns the assignment without the replicas that leave if the reassignment is complete, else this one. It is
         * complete if a replica that stays is in the ISR, all added replicas are in the ISR and, if fewer replicas are
         * added than removed, so are all others that stay (R7.63).
         */
        Assignment completed(List<Integer> isr) {
            List<Integer> staying = without(replicas, removing);
            List<Integer> inSync = without(isr, removing);
            boolean done = !inSync.isEmpty()
                    && inSync.containsAll(adding)
                    && (adding.size() >= removing.size() || inSync.containsAll(staying));
            return done ? new Assignment(staying, List.of(), List.of()) : this;
        }
    }

    /**
     * @param acceptable true for brokers that may lead, as the current decision sees them (R7.30)
     */
    PartitionChange(PartitionState before, IntPredicate acceptable) {
        this.before = before;
        this.acceptable = acceptable;
        this.targetIsr = before.isr();
        this.target = Assignment.of(before);
        this.minIsr = before.minIsr();
        this.racks = before.racks();
        this.recovering = before.recovering();
        this.placing = before.placing();
        this.eligible = new ElrRules(before);
    }

    PartitionChange mode(LeaderElection.Mode value) {
        mode = value;
        return this;
    }

    PartitionChange targetIsr(List<Integer> value) {
        targetIsr = value;
        return this;
    }

    /** Requests the current ISR without these brokers. */
    PartitionChange leavingIsr(Set<Integer> brokers) {
        return targetIsr(without(before.isr(), brokers));
    }

    /** These brokers will not return: they lose their eligibility, and no election waits for them (R7.5). */
    PartitionChange forgetting(Set<Integer> brokers) {
        eligible.forget(brokers);
        return this;
    }

    /** A new incarnation of the broker has returned: it leaves the ISR, and its ELR membership is judged (R7.45, B1). */
    PartitionChange returned(ReplicaReport report, boolean intact) {
        eligible.returned(report, intact);
        return leavingIsr(Set.of(report.brokerId()));
    }

    /** The leader has reported this floor (B1, rule 2). It counts only if the ISR is below min after the change. */
    PartitionChange floor(Floor value) {
        floor = value;
        eligible.floor(value);
        return this;
    }

    /** @param effectiveMinIsr the effective min ISR with that assignment (B3) */
    PartitionChange assignment(Assignment value, int effectiveMinIsr, ClusterImage image) {
        target = value;
        minIsr = effectiveMinIsr;
        racks = value.racks(image, before);
        return this;
    }

    /** Lowers the required racks to those of the ISR. The ISR is then enough, so the ELR becomes empty (RK5). */
    PartitionChange waiving() {
        waivedTo = Math.max(1, racks.span(before.isr()));
        racks = racks.withWaiver(waivedTo, 0);
        return this;
    }

    PartitionChange placing(PlacementChoice value) {
        placing = value;
        return this;
    }

    /** The balancer has given up on the replica that its move removes, so its ELR membership does not hold the move up. */
    PartitionChange sourceGone(boolean value) {
        sourceGone = value;
        return this;
    }

    PartitionChange recovering(boolean value) {
        recovering = value;
        return this;
    }

    /** Builds a record even if no field changes, so that the partition epoch rises (R7.53). */
    PartitionChange always() {
        always = true;
        return this;
    }

    /** Starts a new leader epoch even if the leader stays. */
    PartitionChange namingLeader() {
        namingLeader = true;
        return this;
    }

    /**
     * Makes a replica the only member of the ISR, because it has records that the leader lacks (B26). The floor becomes
     * unknown: the leader that reported it may have lost committed records.
     */
    PartitionChange longerLog(int replica) {
        longerLog = true;
        return targetIsr(List.of(replica)).floor(Floor.UNKNOWN);
    }

    /**
     * Elects the leader again as if uncleanly, because it will truncate committed records that the others still have
     * (M18).
     */
    PartitionChange rewinding() {
        rewinding = true;
        return targetIsr(List.of(before.leader()));
    }

    Optional<PartitionChanged> build() {
        List<Integer> isr =
                targetIsr.stream().filter(target.replicas()::contains).toList();
        boolean waits = waitsForMinIsr(isr) || waitsForSecondCopy(isr) || waitsForRacks(isr);
        Assignment after = waits ? target : target.completed(isr);
        PlacementChoice placed = after.adding().isEmpty() ? placing.atRest() : placing;
        racks = after.adding().isEmpty() ? racks.settled() : racks;
        isr = isr.stream().filter(after.replicas()::contains).toList();
        ElrRules.Beside beside = beside(isr, after);
        LeaderElection.Outcome elected =
                LeaderElection.elect(mode, after.replicas(), isr, beside, before.leader(), acceptable);
        boolean unclean = elected.unclean() || rewinding;
        boolean fromOutside = elected.leader() != PartitionState.NO_LEADER && !isr.contains(elected.leader());
        if (fromOutside) {
            isr = List.of(elected.leader()); // R7.37 from the ELR, R7.38 unclean
        }
        beside = unclean ? ElrRules.Beside.NONE : beside(isr, after);
        boolean replicaLeaves = !after.replicas().containsAll(before.replicas());
        boolean namesLeader = elected.leader() != before.leader() || unclean || replicaLeaves || namingLeader;
        boolean nowRecovering = recovering || unclean;
        List<Integer> lastKnown = lastKnown(elected.leader(), after.replicas(), beside.lost());
        PartitionChanged change = new PartitionChanged(
                before.id(),
                namesLeader ? elected.leader() : null,
                sameMembers(isr, before.isr()) ? null : isr,
                sameMembers(beside.elr(), before.elr()) ? null : beside.elr(),
                lastKnown.equals(before.lastKnownElr()) ? null : lastKnown,
                nowRecovering == before.recovering() ? null : nowRecovering,
                after.replicas().equals(before.replicas()) ? null : after.replicas(),
                sameMembers(after.adding(), before.adding()) ? null : after.adding(),
                sameMembers(after.removing(), before.removing()) ? null : after.removing(),
                floorAfter(isr, unclean),
                beside.reports().equals(before.unproven()) ? null : beside.reports(),
                longerLog,
                placed.equals(before.placing()) ? null : placed,
                waivedTo);
        return always || namesAField(change) ? Optional.of(change) : Optional.empty();
    }

    private ElrRules.Beside beside(List<Integer> isr, Assignment assignment) {
        return eligible.beside(isr, assignment.replicas(), racks.isEnough(isr, minIsr));
    }

    /**
     * RK3: no reassignment ends by dropping a member of the ISR or the ELR while the remaining ISR lacks racks. That
     * replica may be the only one in its site that is known to have all committed records.
     */
    private boolean waitsForRacks(List<Integer> isr) {
        if (target.removing().isEmpty() || !racks.isLackedBy(without(isr, target.removing()))) {
            return false;
        }
        return !Collections.disjoint(isr, target.removing())
                || !Collections.disjoint(beside(isr, target).elr(), target.removing());
    }

    /** R7.111: a move of the balancer drops no member of the ISR or the ELR if the ISR would then be below its min. */
    private boolean waitsForMinIsr(List<Integer> isr) {
        if (!placing.moving() || without(isr, target.removing()).size() >= minIsr) {
            return false;
        }
        return isr.containsAll(target.removing())
                || !sourceGone && beside(isr, target).elr().containsAll(target.removing());
    }

    /**
     * R7.66: no reassignment ends by dropping all members of the ISR and ELR but one, if the min ISR asks for more.
     * That replica would have the only copy of the committed records.
     */
    private boolean waitsForSecondCopy(List<Integer> isr) {
        if (minIsr < 2 || target.removing().isEmpty()) {
            return false;
        }
        List<Integer> staying = without(isr, target.removing());
        if (staying.size() != 1
                || !before.isr().contains(staying.get(0)) && !before.elr().contains(staying.get(0))) {
            return false;
        }
        List<Integer> others = beside(staying, target).elr();
        return !others.isEmpty() && target.removing().containsAll(others);
    }

    /**
     * Returns the leader that the partition lost, for as long as it has none (R7.44), and behind it the replicas that
     * have lost their eligibility (B1). Brokers that are no longer replicas are dropped (B2).
     */
    private List<Integer> lastKnown(int leader, List<Integer> replicas, List<Integer> lost) {
        List<Integer> lastKnown = new ArrayList<>();
        if (leader == PartitionState.NO_LEADER) {
            lastKnown.addAll(before.hasLeader() ? List.of(before.leader()) : before.lastKnownElr());
            lastKnown.removeIf(broker -> !replicas.contains(broker) || (lostBefore(broker) && !lost.contains(broker)));
        }
        lost.stream().filter(broker -> !lastKnown.contains(broker)).forEach(lastKnown::add);
        return lastKnown;
    }

    private boolean lostBefore(int broker) {
        return before.report(broker) != null && !before.elr().contains(broker);
    }

    /**
     * Returns the new floor if this change has to set it, else null. The fold handles the other cases: it removes the
     * floor when the ISR reaches min, and makes it unknown when the ISR falls below min. An unclean election makes a
     * known floor unknown, because the new leader may expose other records than those that the floor bounded. That
     * leader reports a floor itself.
     */
    private Floor floorAfter(List<Integer> isr, boolean unclean) {
        if (racks.isEnough(isr, minIsr)) {
            return null;
        }
        Floor unbounded = before.floor().kind() == Floor.Kind.KNOWN ? Floor.UNKNOWN : null;
        Floor after = unclean ? unbounded : floor;
        return after == null || after.equals(before.floor()) ? null : after;
    }

    private static boolean namesAField(PartitionChanged change) {
        return change.leader() != null
                || change.isr() != null
                || change.elr() != null
                || change.lastKnownElr() != null
                || change.recovering() != null
                || change.replicas() != null
                || change.adding() != null
                || change.removing() != null
                || change.floor() != null
                || change.placing() != null
                || change.waivedTo() > 0
                || change.unproven() != null;
    }

    private static boolean sameMembers(List<Integer> left, List<Integer> right) {
        return left.equals(right)
                || (left.size() == right.size() && left.containsAll(right) && right.containsAll(left));
    }

    static List<Integer> without(List<Integer> members, Collection<Integer> leaving) {
        List<Integer> staying = new ArrayList<>(members);
        staying.removeAll(leaving);
        return staying;
    }
}
