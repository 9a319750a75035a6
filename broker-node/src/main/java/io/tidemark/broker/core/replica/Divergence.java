package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;

/**
 * Judges the records that a follower has and its leader lacks: where they begin, whether the follower should lead
 * instead (B26), and whether they must be kept (B27). No rule here relies on what the leader knows about its own disk.
 */
record Divergence(int self, LogView log, PartitionState state) {

    /**
     * Returns the last offset that both logs can share (R6.30). If this log's epoch there is older than the one that
     * the leader named, the next fetch compares again.
     *
     * @param leader an epoch, and the offset at which the leader's log ends it
     */
    long commonEnd(EpochAndOffset leader) {
        return commonEnd(log, leader);
    }

    static long commonEnd(LogView log, EpochAndOffset leader) {
        EpochAndOffset ours = log.epochs().endOffsetFor(leader.epoch(), log.end());
        long target;
        if (ours.isUndefined()) {
            target = Math.min(leader.offset(), log.end());
        } else if (ours.epoch() == leader.epoch()) {
            target = Math.min(Math.min(ours.offset(), leader.offset()), log.end());
        } else {
            target = Math.min(ours.offset(), log.end());
        }
        return Math.max(target, 0);
    }

    /**
     * Returns what this replica tells the leader before it truncates; null if it has no claim to lead (B26). Only
     * records from before the loss of the ISR count, unless an unclean election has given them up. A log that has given
     * way, or a copy of it, does not take the lead back.
     */
    Claim claim(EpochAndOffset leader) {
        LeaderHistory history = state.history();
        long common = commonEnd(leader);
        long end = log.endBefore(history.comparedBefore());
        int last = log.epochs().epochAt(end - 1);
        if (Math.max(common, log.logStart()) >= end || !history.cleanSince(last)) {
            return null;
        }
        EpochAndOffset ours = log.epochs().endOffsetFor(leader.epoch(), log.end());
        if (ours.epoch() == leader.epoch() && ours.offset() >= leader.offset()) {
            return Claim.MORE;
        }
        if (history.gaveWaySince(self, last)) {
            return null;
        }
        if (common < log.highWatermark()) {
            return Claim.MORE;
        }
        boolean later = last > leader.epoch() && !history.gaveWaySince(history.leaderOf(last), last);
        return later && state.eligible().contains(self) ? Claim.LATER : null;
    }

    /** Returns the reason why the records from this offset on may be committed; null if they can be discarded (B27). */
    String reasonToKeep(long offset) {
        LeaderHistory history = state.history();
        if (!hasRecordsFrom(offset)) {
            return null;
        }
        boolean clean = history.cleanSince(lastEpoch());
        if (offset < log.knownCommitted()) {
            return (clean ? "" : "an unclean election has given them up, and ") + "they begin below the high watermark "
                    + log.knownCommitted();
        }
        if (!clean) {
            return null;
        }
        if (history.gaveWaySince(self, lastEpoch())) {
            return "this broker led with them until a replica with a longer log returned";
        }
        int first = log.epochs().epochAt(Math.max(offset, log.logStart()));
        for (EpochAndOffset entry : log.epochs().entries()) {
            if (entry.epoch() >= first && entry.offset() < log.end() && lostByItsWriter(entry.epoch())) {
                return "broker " + history.leaderOf(entry.epoch()) + " wrote them itself in leader epoch "
                        + entry.epoch();
            }
        }
        return null;
    }

    /**
     * True if the leader's log may stem from another broker that wrote this epoch and has led again after a loss of the
     * whole ISR, or if the writer has given way to it. Later elections change nothing, because their winners may have
     * copied the writer's log. Otherwise a running leader has made the writer discard these records. Records that were
     * written after an earlier loss of the ISR were never committed, if the ISR has stayed below the min ISR since.
     */
    private boolean lostByItsWriter(int epoch) {
        LeaderHistory history = state.history();
        int writer = history.leaderOf(epoch);
        return epoch < history.comparedBefore()
                && (history.gaveWaySince(writer, epoch) || writer != self && history.ledAfterLossOfIsr(writer, epoch));
    }

    private boolean hasRecordsFrom(long offset) {
        return Math.max(offset, log.localStart()) < log.end();
    }

    /** The epoch of the last record. The history may have a later one, in which this replica led and wrote nothing. */
    private int lastEpoch() {
        return log.epochs().epochAt(log.end() - 1);
    }
}
