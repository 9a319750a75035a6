package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.PartitionState;

/**
 * Decides which records of a log must be set aside when a move has taken the replica from its broker (B27). After an
 * election from outside the ISR, that log may have the last copy of committed records. Unless it has agreed with a
 * leader since, it is compared with the leader's log as a follower's would be.
 *
 * <pre>
 *   no such election, or the topic is gone or a copy   Leave, and keep nothing
 *   the leader has told where the logs diverge         Leave, and keep what a follower would keep
 *   overdue, after an unclean election                 Leave, and keep the whole log if it has a committed record
 *   overdue, after clean elections                     Leave, and keep nothing
 *   the partition has a leader                         Ask
 *   otherwise                                          Wait
 * </pre>
 */
public final class DepartingLog {
    /** The longest wait for a leader. An orderly stop, and a new log of the same name, wait for the removal. */
    public static final long PATIENCE_MS = 10_000;

    public sealed interface Step {}

    /** Ask that broker, as the leader in {@code leaderEpoch}, at which offset its log ends {@code epoch}. */
    public record Ask(int leader, int leaderEpoch, int epoch) implements Step {}

    /** Try again with newer metadata. */
    public record Wait() implements Step {}

    /** @param keep the records to set aside before the log is deleted; null if there are none */
    public record Leave(Effect.SetAside keep) implements Step {}

    private final int self;
    private final LogView log;
    /** The last leader epoch in which this log is known to have agreed with the leader's. */
    private final int agreedIn;

    /** The leader lacks the records from this offset on. It may lack earlier ones too, until {@link #compared}. */
    private long commonEnd;

    private boolean compared;

    /** @param confirmedIn the last leader epoch in which a fetch found no divergence; -1 if none is known */
    DepartingLog(int self, LogView log, int confirmedIn) {
        this.self = self;
        this.log = log;
        this.agreedIn = Math.max(confirmedIn, log.epochs().latestEpoch());
        this.commonEnd = log.end();
    }

    /** For a log without a replica. Its files have the offsets from {@code start} to {@code end}, exclusive. */
    public DepartingLog(int self, long start, long end, long highWatermark, EpochHistory epochs) {
        this(self, new LogView(start, end, highWatermark, epochs, LogFacts.NONE), -1);
    }

    /**
     * @param state the newest state of the partition; null if its topic is gone
     * @param overdue true once {@link #PATIENCE_MS} have passed
     */
    public Step next(PartitionState state, boolean overdue) {
        if (state == null
                || state.copy().copied()
                || state.history().lastLoss() <= agreedIn
                || log.localStart() >= log.end()) {
            return new Leave(null);
        } else if (compared) {
            String reason = new Divergence(self, log, state).reasonToKeep(commonEnd);
            return new Leave(reason == null ? null : new Effect.SetAside(commonEnd, reason));
        } else if (overdue) {
            boolean keep = !state.history().cleanSince(agreedIn) && log.localStart() < log.knownCommitted();
            String reason = "the replica was moved, and no leader has told within " + PATIENCE_MS / 1_000
                    + " s whether an unclean election has given them up, so the leader may also have them";
            return new Leave(keep ? new Effect.SetAside(log.localStart(), reason) : null);
        }
        return state.hasLeader()
                ? new Ask(state.leader(), state.leaderEpoch(), log.epochs().epochAt(commonEnd - 1))
                : new Wait();
    }

    /**
     * Takes the answer to an {@link Ask}. If this log lacks the epoch of the answer, the next question is about an
     * earlier one (R6.30).
     *
     * @param leader the leader's highest epoch up to the one asked for, and the offset at which its log ends that epoch
     */
    public void answered(EpochAndOffset leader) {
        commonEnd = Math.min(commonEnd, Divergence.commonEnd(log, leader));
        compared = commonEnd <= log.localStart() || log.epochs().epochAt(commonEnd - 1) == leader.epoch();
    }
}
