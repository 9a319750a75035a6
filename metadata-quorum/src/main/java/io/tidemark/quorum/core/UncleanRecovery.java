package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Chooses a leader when no replica is known to have every acknowledged record (B1), and describes such elections in the
 * metadata log. The table at {@link RecoveryStrategy} says which way a topic goes.
 */
final class UncleanRecovery {
    private static final int TOLD = 20;

    private UncleanRecovery() {}

    /**
     * Returns the replica with the best reported log, if all members of the last ISR and ELR have reported. Returns
     * {@link PartitionState#NO_LEADER} if the report of a member is missing or outdated, or if the best replica is not
     * live now: the partition waits for it.
     *
     * <p>If no reported replica has the log, any other replica has more, however long it was out of sync. The
     * first live one of these is elected. Until there is one, the partition waits: a leader with no log would truncate
     * the logs of the others to nothing.
     */
    static int balanced(List<Integer> replicas, ElrRules.Beside eligible, IntPredicate acceptable) {
        if (!eligible.proven().isEmpty()) {
            return PartitionState.NO_LEADER; // a proven member has more than any report can promise
        }
        if (eligible.reports().stream().anyMatch(ReplicaReport::outdated)) {
            return PartitionState.NO_LEADER; // that replica may have copied the records that all others have lost
        }
        if (eligible.reports().stream().allMatch(ReplicaReport::isOfOutsider)) {
            return PartitionState.NO_LEADER; // all members were unregistered, so the operator decides
        }
        int best = best(eligible.reports(), broker -> true);
        List<Integer> without = eligible.reports().stream()
                .filter(ReplicaReport::isNothing)
                .map(ReplicaReport::brokerId)
                .toList();
        if (without.contains(best) && !without.containsAll(replicas)) {
            return replicas.stream()
                    .filter(replica -> !without.contains(replica) && acceptable.test(replica))
                    .findFirst()
                    .orElse(PartitionState.NO_LEADER);
        }
        return acceptable.test(best) ? best : PartitionState.NO_LEADER;
    }

    /**
     * Returns the best live replica: of those that reported a log with records, else the first one in replica order. A
     * replica that reported an empty log is chosen only if there is no other.
     */
    static int aggressive(List<Integer> replicas, ElrRules.Beside eligible, IntPredicate acceptable) {
        List<ReplicaReport> logs = eligible.reports().stream()
                .filter(report -> report.logEnd() > 0)
                .toList();
        int best = best(logs, acceptable);
        if (best != PartitionState.NO_LEADER) {
            return best;
        }
        Set<Integer> empty =
                eligible.reports().stream().map(ReplicaReport::brokerId).collect(Collectors.toSet());
        List<Integer> there = replicas.stream().filter(acceptable::test).toList();
        return there.stream()
                .filter(replica -> !empty.contains(replica))
                .findFirst()
                .or(() -> there.stream().findFirst())
                .orElse(PartitionState.NO_LEADER);
    }

    private static int best(List<ReplicaReport> reports, IntPredicate acceptable) {
        ReplicaReport best = BestLog.of(reports.stream()
                .filter(report -> acceptable.test(report.brokerId()))
                .toList());
        return best == null ? PartitionState.NO_LEADER : best.brokerId();
    }

    /**
     * Adds a description of each unclean election to the cause of the decision: the chosen leader, the reports behind
     * the choice, and what may be lost. Beyond {@link #TOLD}, elections are only counted.
     */
    static Decision told(ClusterImage image, Collection<UncleanElectionFacts> elections, Decision decision) {
        if (elections.isEmpty()) {
            return decision;
        }
        List<String> words = elections.stream()
                .limit(TOLD)
                .map(election -> words(image, election))
                .toList();
        int more = elections.size() - words.size();
        Cause cause = decision.cause();
        String told = String.join("; ", words) + (more == 0 ? "" : "; and " + more + " more");
        String reason = cause.reason().isEmpty() ? told : cause.reason() + "; " + told;
        return decision.because(new Cause(
                cause.kind(), cause.brokerId(), cause.brokerEpoch(), cause.client(), reason, cause.controllerId()));
    }

    private static String words(ClusterImage image, UncleanElectionFacts election) {
        PartitionState before = election.before();
        List<ReplicaReport> reports = election.reports();
        String name =
                image.anyTopic(before.id().topicId()).name() + "-" + before.id().partition();
        List<Integer> silent = new ArrayList<>(before.isr());
        silent.addAll(before.elr());
        reports.forEach(report -> silent.remove(Integer.valueOf(report.brokerId())));
        ReplicaReport chosen = election.winner();
        String heard = reports.isEmpty()
                ? "no reports"
                : reports.stream()
                        .sorted(Comparator.comparingInt(ReplicaReport::brokerId))
                        .map(UncleanRecovery::words)
                        .collect(Collectors.joining(", "));
        String bound = before.floor().kind() == Floor.Kind.KNOWN
                ? "up to offset " + before.floor().offset()
                : "how far is not known";
        return name + ": unclean election of broker " + election.leader() + " from " + heard
                + (silent.isEmpty() ? "" : ", not heard of " + silent)
                + "; what was acknowledged "
                + (chosen == null ? "and it does not have" : "above its end " + chosen.logEnd())
                + " may be lost (" + bound + ")";
    }

    private static String words(ReplicaReport report) {
        return "broker " + report.brokerId() + " " + report.logStart() + ".." + report.logEnd() + " epoch "
                + report.lastEpoch();
    }
}
