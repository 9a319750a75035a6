package io.tidemark.model.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The newest elections of one partition, oldest first. They tell a replica who wrote the records of a leader epoch, and
 * whether the present leader's log rests on more than one broker's evidence about itself (B26, B27). The fold derives
 * them from {@link MetadataLevel#LOG_COMPARISON} on; they are empty until the leader changes.
 *
 * @param uncommittedFrom the epoch of the first election after a loss of the whole ISR, for as long as the ISR stays
 *     below the min ISR: no record of that epoch or a later one is committed. Otherwise -1
 * @param earlierLoss the epoch of the last election from outside the ISR that has dropped out of {@code elections}; -1
 *     if none has done so at {@link MetadataLevel#LASTING_LOSS} or above
 * @param earlierUnclean the same for the last unclean election
 */
public record LeaderHistory(List<Election> elections, int uncommittedFrom, int earlierLoss, int earlierUnclean) {
    public static final LeaderHistory NONE = new LeaderHistory(List.of(), -1);

    /**
     * A cluster that has this key among its default settings remembers only two elections. The simulation sets it, to
     * reach in seconds what happens when an election is forgotten.
     */
    public static final String SHORT_KEY = "internal.short.leader.history";

    /** A replica that has missed more elections has only its high watermark to go by. */
    private static final int KEPT = 8;

    private static final int KEPT_IF_SHORT = 2;

    /** The reason why a broker was allowed to lead. Snapshots store the ordinal. */
    public enum Basis {
        /** The broker was in the ISR. */
        ISR,
        /** The whole ISR was lost, and the broker was an eligible leader replica. */
        ELR,
        /** The broker returned with records that a leader from the ELR lacked. */
        LONGER_LOG,
        /** The broker was not known to have all committed records. */
        UNCLEAN
    }

    /** The broker led from this leader epoch until the next election. */
    public record Election(int epoch, int leader, Basis basis) {
        private boolean isUnclean() {
            return basis == Basis.UNCLEAN;
        }

        private boolean isFromOutsideIsr() {
            return basis != Basis.ISR;
        }

        /** True if the election was clean, but no running leader had checked the log of the winner. */
        public boolean followsLossOfIsr() {
            return basis == Basis.ELR || basis == Basis.LONGER_LOG;
        }
    }

    public LeaderHistory {
        elections = List.copyOf(elections);
    }

    /** Creates a history from which no election has dropped out. */
    public LeaderHistory(List<Election> elections, int uncommittedFrom) {
        this(elections, uncommittedFrom, -1, -1);
    }

    /** Returns the elections after a change that led from one state to the other, at that metadata level. */
    LeaderHistory after(PartitionState before, PartitionState after, boolean longerLog, int level, boolean isShort) {
        if (after.leaderEpoch() == before.leaderEpoch()) {
            return this;
        }
        List<Election> more = new ArrayList<>(elections);
        if (more.isEmpty() && before.hasLeader()) {
            more.add(new Election(before.leaderEpoch(), before.leader(), Basis.ISR));
        }
        Basis basis = basis(before, after, longerLog);
        int uncommitted = uncommittedFrom;
        if (after.hasLeader() && (basis != Basis.ISR || after.leader() != before.leader())) {
            more.add(new Election(after.leaderEpoch(), after.leader(), basis));
            if (basis == Basis.UNCLEAN) {
                uncommitted = -1;
            } else if (basis != Basis.ISR && uncommitted < 0) {
                uncommitted = after.leaderEpoch();
            }
        }
        int dropped = Math.max(0, more.size() - (isShort ? KEPT_IF_SHORT : KEPT));
        List<Election> noted = more.subList(0, level >= MetadataLevel.LASTING_LOSS ? dropped : 0);
        return new LeaderHistory(
                more.subList(dropped, more.size()),
                uncommitted,
                lastEpoch(noted, Election::isFromOutsideIsr, earlierLoss),
                lastEpoch(noted, Election::isUnclean, earlierUnclean));
    }

    /** Returns the history of a partition whose ISR reaches the min ISR. */
    LeaderHistory committing() {
        return uncommittedFrom < 0 ? this : new LeaderHistory(elections, -1, earlierLoss, earlierUnclean);
    }

    private static Basis basis(PartitionState before, PartitionState after, boolean longerLog) {
        if (longerLog) {
            return Basis.LONGER_LOG;
        } else if (after.recovering()) {
            return Basis.UNCLEAN;
        }
        return before.isr().contains(after.leader()) ? Basis.ISR : Basis.ELR;
    }

    /** Returns the broker that wrote the records of a leader epoch, or {@link PartitionState#NO_LEADER} if unknown. */
    public int leaderOf(int epoch) {
        int leader = PartitionState.NO_LEADER;
        for (Election election : elections) {
            leader = election.epoch() <= epoch ? election.leader() : leader;
        }
        return leader;
    }

    /** True if the last election is known, and was in this leader epoch or an earlier one. */
    public boolean endsBy(int epoch) {
        return !elections.isEmpty() && elections.getLast().epoch() <= epoch;
    }

    /** True if no election after this leader epoch is known to be unclean. */
    public boolean cleanSince(int epoch) {
        int unclean = lastEpoch(elections, Election::isUnclean, earlierUnclean);
        return unclean < 0 || unclean <= epoch;
    }

    /** Returns the epoch of the last election of that kind, or {@code earlier} if the list has none. */
    private static int lastEpoch(List<Election> some, Predicate<Election> kind, int earlier) {
        return some.stream().filter(kind).mapToInt(Election::epoch).max().orElse(earlier);
    }

    /** True if an election between these two leader epochs, both excluded, was unclean or may have been. */
    public boolean maybeUncleanBetween(int first, int last) {
        return earlierLoss > first
                || elections.stream().anyMatch(one -> one.isUnclean() && one.epoch() > first && one.epoch() < last);
    }

    /**
     * Returns the epoch of the last election whose winner came from outside the ISR; -1 if none is known. Even a clean
     * election of that kind may have lost committed records, because a disk that was set back to a snapshot can pass
     * for intact.
     */
    public int lastLoss() {
        return lastEpoch(elections, Election::isFromOutsideIsr, earlierLoss);
    }

    /**
     * Returns the leader epoch of the last election after a loss of the whole ISR; -1 if there is none, or if an
     * unclean election came later.
     */
    public int lossOfIsrEpoch() {
        int epoch = -1;
        for (Election election : elections) {
            if (election.basis() != Basis.ISR) {
                epoch = election.followsLossOfIsr() ? election.epoch() : -1;
            }
        }
        return epoch;
    }

    /** True if the whole ISR was lost after this leader epoch, and the broker was elected then or later. */
    public boolean ledAfterLossOfIsr(int broker, int epoch) {
        return elections.stream()
                .dropWhile(election -> election.epoch() <= epoch || !election.followsLossOfIsr())
                .anyMatch(election -> election.leader() == broker);
    }

    /** Returns the leader epoch from which on records do not count when logs are compared; -1 if none are compared. */
    public int comparedBefore() {
        return uncommittedFrom >= 0 ? uncommittedFrom : lossOfIsrEpoch();
    }

    /** True if the broker has handed the partition to a longer log later than this epoch. */
    public boolean gaveWaySince(int broker, int epoch) {
        for (int i = 0; i < elections.size(); i++) {
            if (elections.get(i).leader() == broker
                    && gaveWay(i)
                    && elections.get(i + 1).epoch() > epoch) {
                return true;
            }
        }
        return false;
    }

    private boolean gaveWay(int index) {
        return index + 1 < elections.size() && elections.get(index + 1).basis() == Basis.LONGER_LOG;
    }
}
