package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.List;

/**
 * The committed metadata of one partition (the M{...} of the rules). Immutable.
 *
 * @param replicas assigned brokers in order of preference; the first is the preferred leader (R1.6)
 * @param isr committed in-sync replicas, in stored order; contains the leader if there is one (I11)
 * @param elr eligible leader replicas; disjoint from the ISR and, like it, a subset of the replicas (I5, B2)
 * @param lastKnownElr while the partition has no leader, the last one it had (R7.44). While the ISR is not enough, also the
 *     replicas that lost their eligibility because their logs miss records below the floor (B1)
 * @param leader broker id, or -1
 * @param leaderEpoch LE: +1 exactly when a change sets a leader (R1.7)
 * @param partitionEpoch PE: +1 on every change (R1.7)
 * @param recovering set by an unclean election until the leader has declared itself recovered (R1.10)
 * @param adding the replicas that a reassignment in progress has added; {@code removing} those that it will remove.
 *     Both are empty if there is none (R7.60)
 * @param floor see {@link Floor}; NONE exactly when the ISR {@link #isEnough}
 * @param unproven reports of replicas that was eligible and are not known to hold all exposed records. Those in the ELR
 *     wait for the floor; the others have lost their eligibility and are in {@code lastKnownElr} (B1). While an unclean
 *     election is due, also the reports of the replicas that was not eligible (R7.73)
 * @param minIsr effective min ISR, which the fold derives from the topic's and the cluster's configuration and the
 *     number of target replicas; never stored in records (B3)
 * @param history the newest elections, which the fold derives too; only snapshots store them
 * @param racks what a commit asks of racks, which the fold derives like the min ISR
 */
public record PartitionState(
        PartitionId id,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        boolean recovering,
        List<Integer> adding,
        List<Integer> removing,
        Floor floor,
        List<ReplicaReport> unproven,
        int minIsr,
        LeaderHistory history,
        PlacementChoice placing,
        CopyState copy,
        RackRule racks) {

    public static final int NO_LEADER = -1;

    public PartitionState {
        replicas = List.copyOf(replicas);
        isr = List.copyOf(isr);
        elr = List.copyOf(elr);
        lastKnownElr = List.copyOf(lastKnownElr);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
        unproven = List.copyOf(unproven);
    }

    /** Creates a state without known elections. */
    public PartitionState(
            PartitionId id,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            boolean recovering,
            List<Integer> adding,
            List<Integer> removing,
            Floor floor,
            List<ReplicaReport> unproven,
            int minIsr) {
        this(
                id,
                replicas,
                isr,
                elr,
                lastKnownElr,
                leader,
                leaderEpoch,
                partitionEpoch,
                recovering,
                adding,
                removing,
                floor,
                unproven,
                minIsr,
                LeaderHistory.NONE,
                PlacementChoice.FREE,
                CopyState.NONE,
                RackRule.NONE);
    }

    /** A new partition: LE 0, PE 0, not recovering, empty ELR (R7.46, R7.80). */
    public static PartitionState created(PartitionId id, List<Integer> replicas, List<Integer> isr, int leader) {
        return new PartitionState(
                id,
                replicas,
                isr,
                List.of(),
                List.of(),
                leader,
                0,
                0,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                0);
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /**
     * True if the leader has led without a break since that leader epoch. Later epochs then began for other reasons than
     * an election, such as a reassignment.
     */
    public boolean hasSameLeaderSince(int epoch) {
        return hasLeader() && (leaderEpoch == epoch || history.endsBy(epoch));
    }

    /** True while a reassignment is in progress (R7.60). */
    public boolean reassigning() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** True if the balancer is adding a replica on that broker. */
    public boolean isMovingTo(int broker) {
        return placing.moving() && adding.contains(broker);
    }

    /**
     * Returns how urgent the copy is that the quotas of moves limit (R7.112); NONE if there is no such copy. A missing replica
     * counts as a repair, and has no quota while the writes wait for it (R7.134).
     */
    public MoveReason pacedMove() {
        boolean growing = placing.grows() && !placing.moving() && !adding.isEmpty();
        return growing && !underMinIsr() ? MoveReason.REPAIR : placing.move();
    }

    /** True if the quotas of moves limit the copy to that broker. */
    public boolean isPacedTo(int broker) {
        return pacedMove() != MoveReason.NONE && adding.contains(broker);
    }

    /** The number of replicas that the partition has, or will have after the reassignment in progress. */
    public int targetReplicas() {
        return replicas.size() - removing.size();
    }

    /** The smallest ISR that a replica may leave behind by choice: the min ISR, and never a single copy (B24, B25). */
    public int smallestVoluntaryIsr() {
        return Math.max(2, minIsr);
    }

    /** True if records may commit while these replicas are the ISR: they reach the min ISR and the required racks (RK1). */
    public boolean isEnough(List<Integer> members) {
        return racks.isEnough(members, minIsr);
    }

    /** True if a replica may leave these behind by choice: they are enough, and more than a single copy (B24, B25). */
    public boolean isEnoughByChoice(List<Integer> members) {
        return members.size() > 1 && isEnough(members);
    }

    /** True if the ISR is not enough, for lack of replicas or of racks. Nothing commits then. */
    public boolean underMinIsr() {
        return !isEnough(isr);
    }

    /** True if the ISR is just enough: some member cannot leave without stopping the commits. */
    public boolean atMinIsr() {
        return isEnough(isr)
                && (isr.size() == minIsr
                        || racks.applies()
                                && isr.stream()
                                        .anyMatch(member -> racks.isLackedBy(isr.stream()
                                                .filter(other -> !other.equals(member))
                                                .toList())));
    }

    /** True if the ISR spans fewer racks than a commit needs. */
    public boolean lacksRacks() {
        return racks.isLackedBy(isr);
    }

    /** The replicas that the partition has, or will have after the reassignment in progress. */
    public List<Integer> target() {
        return removing.isEmpty()
                ? replicas
                : replicas.stream()
                        .filter(replica -> !removing.contains(replica))
                        .toList();
    }

    /** The report on that replica's log if it is not known to hold all exposed records; else null. */
    public ReplicaReport report(int broker) {
        for (ReplicaReport report : unproven) {
            if (report.brokerId() == broker) {
                return report;
            }
        }
        return null;
    }

    /**
     * True if only an unclean election can give the partition a leader: all members of its last ISR and ELR have
     * reported, and none is known to hold all exposed records.
     */
    public boolean dependsOnReports() {
        return isr.isEmpty()
                && unproven.stream().anyMatch(report -> !report.isOfOutsider())
                && eligible().isEmpty();
    }

    /**
     * True if the controllers want to know what the log of that replica holds: it was not eligible and has not reported yet
     * (R7.73), or its report is outdated (R7.76).
     */
    public boolean wantsReportOf(int broker) {
        ReplicaReport known = report(broker);
        return dependsOnReports() && replicas.contains(broker) && (known == null || known.outdated());
    }

    /**
     * True if the replica is in the ELR but its log is still to be judged by the floor: it must not be elected (B1).
     */
    public boolean waitsForFloor(int broker) {
        return elr.contains(broker) && report(broker) != null;
    }

    /** The members of the ELR that may be elected. */
    public List<Integer> eligible() {
        return unproven.isEmpty()
                ? elr
                : elr.stream().filter(member -> !waitsForFloor(member)).toList();
    }

    /** The members of the ELR whose logs are still to be judged by the floor. */
    public List<Integer> waiting() {
        return unproven.isEmpty()
                ? List.of()
                : elr.stream().filter(this::waitsForFloor).toList();
    }

    /**
     * Returns the state after {@code change}: PE + 1, and LE + 1 if it sets a leader. Keeps the min ISR and the
     * history, and begins no waiver: the fold does that.
     */
    public PartitionState with(MetadataRecord.PartitionChanged change) {
        int targets = orElse(change.replicas(), replicas).size()
                - orElse(change.removing(), removing).size();
        RackRule rule = orElse(change.adding(), adding).isEmpty() ? racks.settled() : racks;
        return new PartitionState(
                id,
                orElse(change.replicas(), replicas),
                orElse(change.isr(), isr),
                orElse(change.elr(), elr),
                orElse(change.lastKnownElr(), lastKnownElr),
                orElse(change.leader(), leader),
                change.leader() == null ? leaderEpoch : leaderEpoch + 1,
                partitionEpoch + 1,
                orElse(change.recovering(), recovering),
                orElse(change.adding(), adding),
                orElse(change.removing(), removing),
                orElse(change.floor(), floor),
                orElse(change.unproven(), unproven),
                minIsr,
                history,
                orElse(change.placing(), placing),
                copy,
                rule.following(orElse(change.isr(), isr), targets));
    }

    public PartitionState withPlacing(PlacementChoice value) {
        return rebuilt(leaderEpoch, history, value, copy);
    }

    /** Returns the state of a partition that becomes copied or writable, which needs a new leader epoch (M1, M11). */
    public PartitionState withCopy(CopyState value, int newLeaderEpoch) {
        return rebuilt(newLeaderEpoch, history, placing, value);
    }

    PartitionState withHistory(LeaderHistory value) {
        return value == history ? this : rebuilt(leaderEpoch, value, placing, copy);
    }

    private PartitionState rebuilt(
            int newLeaderEpoch, LeaderHistory newHistory, PlacementChoice newPlacing, CopyState newCopy) {
        return new PartitionState(
                id,
                replicas,
                isr,
                elr,
                lastKnownElr,
                leader,
                newLeaderEpoch,
                partitionEpoch,
                recovering,
                adding,
                removing,
                floor,
                unproven,
                minIsr,
                newHistory,
                newPlacing,
                newCopy,
                racks);
    }

    /** Returns the state with that effective min ISR and rule of racks, and the matching floor (B1 rule 1) and history. */
    PartitionState withMinimum(int value, RackRule rule) {
        boolean enough = rule.isEnough(isr, value);
        Floor kept = enough ? Floor.NONE : floor.kind() == Floor.Kind.NONE ? Floor.UNKNOWN : floor;
        LeaderHistory leaders = enough ? history.committing() : history;
        return value == minIsr && rule == racks && kept.equals(floor) && leaders == history
                ? this
                : new PartitionState(
                        id,
                        replicas,
                        isr,
                        elr,
                        lastKnownElr,
                        leader,
                        leaderEpoch,
                        partitionEpoch,
                        recovering,
                        adding,
                        removing,
                        kept,
                        unproven,
                        value,
                        leaders,
                        placing,
                        copy,
                        rule);
    }

    /**
     * Returns the first state of a partition with its ELR. Nothing commits while the ISR is not enough, so the replicas
     * whose brokers are away have all committed records, and need no unclean election if the leader loses its log
     * (R7.46).
     *
     * @param configuredMinIsr the value of the topic or the cluster; null if neither has one
     */
    public PartitionState withFirstElr(String configuredMinIsr, int level, RackRule rule) {
        if (rule.isEnough(isr, ClusterImage.minIsr(configuredMinIsr, level, replicas.size(), replicas.size()))) {
            return this;
        }
        return new PartitionState(
                id,
                replicas,
                isr,
                replicas.stream().filter(replica -> !isr.contains(replica)).toList(),
                lastKnownElr,
                leader,
                leaderEpoch,
                partitionEpoch,
                recovering,
                adding,
                removing,
                floor,
                unproven,
                minIsr,
                history,
                placing,
                copy,
                racks);
    }

    /**
     * Returns the state after a change of the effective min ISR or of the rule of racks, which counts as a change of the partition: PE + 1.
     * The ELR and the reports are cleared, and the floor starts anew (B3, B1 rule 8).
     *
     * <p>An empty ISR is the exception: the ELR, the reports and the floor stay. Without them no replica could be
     * elected cleanly, and clearing them would protect nothing. An empty ISR is below the old min and below the new
     * one. There is no leader, so neither min exposes any record. A former leader is bound by earlier states, whose min
     * and the ELR do not change. The next leader is a proven member of the ELR, so it has all exposed records, and it applies the new
     * min from the start.
     *
     * <p>A partition that wants several racks also keeps them if its ISR is not enough before and after. The high
     * watermark stands all the while, and the members of the ELR may be the only proven copies in the other site (RK2).
     */
    PartitionState minimumChanged(int value, RackRule rule) {
        boolean waits =
                isr.isEmpty() || (racks.applies() || rule.applies()) && underMinIsr() && !rule.isEnough(isr, value);
        return new PartitionState(
                        id,
                        replicas,
                        isr,
                        waits ? elr : List.of(),
                        hasLeader() && !waits ? List.of() : lastKnownElr,
                        leader,
                        leaderEpoch,
                        partitionEpoch + 1,
                        recovering,
                        adding,
                        removing,
                        waits ? floor : Floor.NONE,
                        waits ? unproven : List.of(),
                        value,
                        history,
                        placing,
                        copy,
                        rule)
                .withMinimum(value, rule);
    }

    private static <T> T orElse(T changed, T unchanged) {
        return changed == null ? unchanged : changed;
    }

    @Override
    public String toString() {
        return "M{L=" + leader + " LE=" + leaderEpoch + " PE=" + partitionEpoch + " ISR=" + isr + " ELR=" + elr
                + " LKE=" + lastKnownElr + (waiting().isEmpty() ? "" : " UNPROVEN=" + waiting())
                + (recovering ? " RECOVERING" : "") + (racks.waived() ? " WAIVED=" + racks.waivedTo() : "")
                + (copy.writable() ? "" : " " + copy.mode()) + "}";
    }
}
