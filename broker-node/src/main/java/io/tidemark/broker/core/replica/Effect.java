package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;

/**
 * An action that a replica requests; effects are carried out in order. After an effect that {@link #waits}, the
 * partition stops until the action is done and synced: further effects and events are queued.
 */
public sealed interface Effect {
    /** True if the action ends in a sync that everything after it must wait for (R2.41, R5.24, R6.21, B22). */
    default boolean waits() {
        return false;
    }

    /** Write this epoch history to the checkpoint. */
    record PersistEpochs(EpochHistory epochs) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** Assign offsets and leader epoch to the batches of a produce request, and stage them. */
    record Stage(long token, long baseOffset, int epoch) implements Effect {}

    /** Stage a byte range of the current fetch answer. */
    record StageFetched(int from, int to, int epoch) implements Effect {}

    /** Stage the part from {@code offset} on of the one batch in this byte range of the current fetch answer (G1.24). */
    record StageRest(int from, int to, int epoch, long offset) implements Effect {}

    /** Stage the run with this index of a {@link ReplicaEvent.CopyRequested}, unchanged (M9). */
    record StageCopied(long token, int run, int epoch) implements Effect {}

    /** Stage the run with this index of the current {@link ReplicaEvent.SourceFetched}. */
    record StageMirrored(int run, int epoch) implements Effect {}

    /** Delete the segments below the log start offset now, durably. */
    record DropDeleted() implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** Stage batches without records for these offsets; {@code to} is exclusive (M12). */
    record StageFillers(long from, long to, int epoch) implements Effect {}

    /** Record durably that the log is complete only if it ends at or above {@code offset} (G1.37). */
    record StoreCompleteFrom(long offset) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** Record this settlement durably, before batches of the leader are appended (G1.33). */
    record StoreSettlement(Settlement settlement) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** Keep the records from {@code offset} on in files of their own, durably, before the log loses them (B27). */
    record SetAside(long offset, String reason) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** Truncate the log to {@code offset} or lower (G1.37), sync, and report {@link ReplicaEvent.LogTruncated}. */
    record Truncate(long offset, String reason) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** Delete all records, restart the log at {@code offset}, sync, and report {@link ReplicaEvent.LogTruncated}. */
    record TruncateFully(long offset, String reason) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /**
     * Delete all segments, continue at the base of a {@link ReplicaEvent.BaseOffered}, sync, and report
     * {@link ReplicaEvent.LogTruncated}.
     */
    record StartOver(byte[] base, long logStart) implements Effect {
        @Override
        public boolean waits() {
            return true;
        }
    }

    /** The high watermark moved (R3.11). */
    record HighWatermarkMoved(long highWatermark) implements Effect {}

    /** Raise the log start (R3.25). */
    record RaiseLogStart(long logStart) implements Effect {}

    /** Make the log start durable in the background, and report {@link ReplicaEvent.LogStartStored} (R3.27). */
    record StoreLogStart(long logStart) implements Effect {}

    /** Answer a produce request; offsets are -1 on error. */
    record ProduceAnswered(long token, ErrorCode error, long baseOffset, long logStart, String message)
            implements Effect {}

    /**
     * Answer a {@link ReplicaEvent.RecordsGivenUp} with the low watermark: the lowest log start of the replicas that
     * count (R3.26); -1 on error.
     */
    record RecordsDeleted(long token, ErrorCode error, long lowWatermark) implements Effect {}

    /**
     * Notify readers of a change. {@code data} is false if there is nothing new to read, only a new high watermark or
     * log start; that notification may come a little later (B8).
     */
    record Notify(long[] watchers, boolean data) implements Effect {}

    record SendAlter(long proposal, QuorumCommand.IsrProposal request) implements Effect {}

    /** Start fetching from the leader; the position is asked of the replica before each fetch. */
    record StartFetching(int leader, int leaderEpoch) implements Effect {}

    record StopFetching() implements Effect {}

    /** Ask the leader for the start and end of its log (R6.35). */
    record AskLeaderOffsets(int leaderEpoch) implements Effect {}

    /**
     * Replace the damaged ranges by the batches of a replica, which may be this one (G3.3, G3.4). Report the damage that
     * is left, and then {@link ReplicaEvent.RepairEnded}.
     */
    record RepairFrom(int replica) implements Effect {}

    /** Like {@link RepairFrom}, but cover the damaged offsets of this range with empty batches (G3.9). */
    record SkipDamage(OffsetRange range) implements Effect {}

    /** Ask another replica to read a range that is damaged here, and report {@link ReplicaEvent.RangeRead}. */
    record ReadElsewhereToo(int replica, OffsetRange range) implements Effect {}

    /**
     * Ask the controllers to release this replica, because replica {@code whole} has the records that are damaged here;
     * report {@link ReplicaEvent.LeaveAnswered}.
     */
    record AskToBeginAnew(int whole, String reason) implements Effect {}

    /**
     * Set the log aside. A new replica with an empty log takes over and follows the leader; this one does nothing more.
     */
    record BeginAnew() implements Effect {}

    /** Events that are counted over all partitions of a broker (R9.10). */
    enum Happening {
        /** A member left the ISR, whoever proposed it. */
        ISR_SHRANK,
        /** A replica joined the ISR. */
        ISR_EXPANDED,
        /** The controllers refused a change that the leader proposed. */
        ISR_UPDATE_REFUSED
    }

    /** Count an event. */
    record Happened(Happening what) implements Effect {}

    /**
     * Write a log line (R9.16).
     *
     * @param always false for a line that many partitions can cause at the same time: a summary may then replace it
     */
    record Say(String format, List<Object> arguments, boolean always) implements Effect {
        /** Formats the line only now, because most lines of a large failover are never written. */
        public String text() {
            return String.format(format, arguments.toArray());
        }
    }
}
