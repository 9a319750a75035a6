package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.LossNarrowed;
import io.tidemark.model.metadata.MetadataRecord.LossNoted;
import io.tidemark.model.metadata.MetadataRecord.LossesDismissed;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.DismissLosses;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which unclean elections get a {@link LossNotice}, and from which offset on records may be missing (R7.74).
 * That offset may be too low, but must not be too high. It is the end of the records that the winner is known to have:
 *
 * <pre>
 *   the winner                        has the acknowledged records
 *   was in the last ISR or ELR        up to its log end offset
 *   was, but has an older copy        as far as its log equals that of such a member
 *   is an outsider with a report      up to its high watermark, or as far as its log equals that of such a member
 *   has no current report             up to its high watermark, which it reports as the leader
 * </pre>
 *
 * The offset is lower if another log has other committed records before it. It is never below the end of the cold tier.
 */
final class LossRules {
    private LossRules() {}

    /** Adds a notice behind each of these elections that may have lost acknowledged records. */
    static Decision noted(ClusterImage image, Map<PartitionId, UncleanElectionFacts> elections, Decision decision) {
        if (elections.isEmpty()) {
            return decision;
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (MetadataRecord record : decision.records()) {
            records.add(record);
            if (record instanceof PartitionChanged change
                    && change.leader() != null
                    && elections.containsKey(change.id())) {
                notice(image, elections.get(change.id())).ifPresent(records::add);
            }
        }
        return decision.with(records);
    }

    /** True if that election would get a notice. */
    static boolean mayLose(ClusterImage image, UncleanElectionFacts election) {
        return notice(image, election).isPresent();
    }

    private static Optional<LossNoted> notice(ClusterImage image, UncleanElectionFacts election) {
        PartitionState before = election.before();
        ReplicaReport winner = election.currentReportOfWinner();
        Floor floor = before.floor();
        // A restore from a backup checks the log ends before anybody can use the topic (W9).
        boolean restoring = before.copy().copied() && !before.copy().mirrored();
        if (restoring || neverWritten(election) || (winner != null && winner.holds(floor))) {
            return Optional.empty();
        }
        boolean bounded = floor.kind() == Floor.Kind.KNOWN;
        long kept = winner == null ? 0 : keptBy(winner, election);
        if (bounded && kept >= floor.offset()) {
            kept = 0; // the log is long enough but does not hold the floor, so it diverges at an unknown offset
        }
        long from = Math.max(kept, image.tier().pointer(before.id()).remoteEnd());
        return bounded && from >= floor.offset()
                ? Optional.empty()
                : Optional.of(
                        new LossNoted(before.id(), from, bounded ? floor.offset() : LossNotice.NO_END, winner == null));
    }

    /**
     * True if a member of the last ISR or ELR has never had a record, so that none was committed, and no other log
     * contradicts that. Only stored reports prove it, because {@link ReturnedLogs} has checked their directories.
     */
    private static boolean neverWritten(UncleanElectionFacts election) {
        return election.before().unproven().stream().anyMatch(log -> log.unwritten() && !log.isOfOutsider())
                && election.reports().stream().allMatch(ReplicaReport::unwritten);
    }

    /** Returns the offset below which the winner has every acknowledged record. */
    private static long keptBy(ReplicaReport winner, UncleanElectionFacts election) {
        PartitionState before = election.before();
        long kept = winner.isOfOutsider() ? committed(winner, before, before.leaderEpoch() + 1) : 0;
        long diverges = BestLog.NOWHERE;
        for (ReplicaReport other : election.reports()) {
            long fork = BestLog.fork(winner, other);
            if (BestLog.isCommitted(other, fork)) {
                diverges = Math.min(diverges, fork);
            }
            long shared = Math.min(fork, Math.min(winner.logEnd(), other.logEnd()));
            int epoch = winner.epochs().epochAt(shared - 1);
            boolean same = other.brokerId() == winner.brokerId()
                    || epoch >= 0 && epoch == other.epochs().epochAt(shared - 1);
            if (same && !other.isOfOutsider() && !other.olderCopy()) {
                kept = Math.max(kept, shared);
            }
        }
        return Math.min(kept, diverges);
    }

    /**
     * Returns the high watermark of an outsider that is elected in that leader epoch. Returns 0 if it has missed an
     * earlier unclean election, because other records may have been acknowledged at its offsets since.
     */
    private static long committed(ReplicaReport outsider, PartitionState state, int electedIn) {
        int lastEpoch = outsider.epochs().epochAt(outsider.highWatermark() - 1);
        return state.history().maybeUncleanBetween(lastEpoch, electedIn) ? 0 : outsider.highWatermark();
    }

    /** Completes a provisional notice with the report of the leader, which has the high watermark of its election. */
    static LossNarrowed narrowed(PartitionState state, ReplicaReport leader) {
        return new LossNarrowed(state.id(), committed(leader, state, state.leaderEpoch()));
    }

    /** R7.75: writes one record, however many notices it removes, and none if there are none. */
    static Decision dismiss(ClusterImage image, DismissLosses command) {
        Cause cause = Causes.client("DismissLosses", command.client());
        TopicState topic = image.topic(command.topic());
        String problem = problem(image, command, topic);
        if (problem != null) {
            return Decision.refused(ErrorCode.INVALID_REQUEST, problem, cause);
        }
        LossesDismissed record = new LossesDismissed(
                topic == null ? TopicId.ZERO : topic.id(), command.partition(), command.upToIndex());
        boolean any = image.losses()
                .all()
                .anyMatch(notice ->
                        record.covers(notice) && image.topic(notice.id().topicId()) != null);
        return Decision.of(any ? List.of(record) : List.of(), new QuorumReply.Done(), cause);
    }

    private static String problem(ClusterImage image, DismissLosses command, TopicState topic) {
        if (topic == null && !command.topic().isEmpty()) {
            return "the topic " + command.topic() + " does not exist";
        } else if (topic == null && command.partition() != -1) {
            return "a partition needs its topic";
        } else if (topic != null
                && (command.partition() < -1
                        || command.partition() >= topic.partitions().size())) {
            return "the topic " + topic.name() + " has no partition " + command.partition();
        }
        return null;
    }
}
