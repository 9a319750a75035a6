package io.tidemark.quorum.core;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the reported log with which an unclean election loses least (R7.73).
 *
 * <p>Among the members of the last ISR and ELR, the later epoch of the last record wins, and then the higher log end
 * offset. That is not enough for an outsider: it may have led in a later epoch and written records that were never
 * committed, while its successor committed older ones in their place. So an outsider is compared like this:
 *
 * <pre>
 *   one log continues the other                        the longer one
 *   they diverge, and one has committed records there  that one
 *   they diverge, and both or neither have             the later last epoch, then the longer one
 * </pre>
 *
 * An outsider's records are committed below its high watermark. All records of a member count as committed: it had
 * every committed record, so no other one can be committed in the place of one that it still has. Only a member whose
 * disk was set back can be wrong in that.
 */
final class BestLog {
    private static final Comparator<ReplicaReport> LATER_THEN_LONGER =
            Comparator.comparingInt(ReplicaReport::lastEpoch).thenComparingLong(ReplicaReport::logEnd);

    /** The {@link #fork} of two logs that are not known to diverge. */
    static final long NOWHERE = Long.MAX_VALUE;

    private BestLog() {}

    /** Returns the best of the reports, or null if there are none. Of equal ones a member wins, and then the first. */
    static ReplicaReport of(List<ReplicaReport> reports) {
        ReplicaReport member = null;
        for (ReplicaReport report : reports) {
            if (!report.isOfOutsider() && (member == null || LATER_THEN_LONGER.compare(report, member) > 0)) {
                member = report;
            }
        }
        ReplicaReport best = member;
        for (ReplicaReport report : reports) {
            if (report.isOfOutsider() && beats(report, member) && beats(report, best)) {
                best = report;
            }
        }
        return best;
    }

    private static boolean beats(ReplicaReport outsider, ReplicaReport other) {
        if (other == null) {
            return true;
        }
        long fork = fork(outsider, other);
        if (fork == NOWHERE) {
            return outsider.logEnd() > other.logEnd();
        }
        boolean committed = isCommitted(outsider, fork);
        return committed == isCommitted(other, fork) ? LATER_THEN_LONGER.compare(outsider, other) > 0 : committed;
    }

    /** True if the record of that log at this offset counts as committed. */
    static boolean isCommitted(ReplicaReport log, long offset) {
        return !log.isOfOutsider() || offset < log.highWatermark();
    }

    /** Returns the first offset at which the two logs are known to have records of different epochs. */
    static long fork(ReplicaReport one, ReplicaReport other) {
        long end = Math.min(one.logEnd(), other.logEnd());
        return Stream.concat(one.epochs().entries().stream(), other.epochs().entries().stream())
                .mapToLong(EpochAndOffset::offset)
                .filter(offset -> offset < end
                        && differ(one.epochs().epochAt(offset), other.epochs().epochAt(offset)))
                .min()
                .orElse(NOWHERE);
    }

    private static boolean differ(int epoch, int otherEpoch) {
        return epoch >= 0 && otherEpoch >= 0 && epoch != otherEpoch;
    }
}
