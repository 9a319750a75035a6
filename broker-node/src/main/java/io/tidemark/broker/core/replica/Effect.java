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
 *
 * <p>Each effect must pass itself to a method of {@link Handler}, or of the {@code Cases} of its family. So an effect
 * that nothing carries out does not compile.
 */
public sealed interface Effect {
    /** Has the handler carry out this effect. Returns the event that follows at once, or null. */
    ReplicaEvent passTo(Handler handler);

    /** True if the action ends in a sync that everything after it must wait for (R2.41, R5.24, R6.21, B22). */
    default boolean waits() {
        return false;
    }

    /** Carries out effects. It has a method for each of the two families, and one for each other effect. */
    interface Handler {
        /** Returns the event that follows at once, or null. */
        ReplicaEvent stage(Staging effect);

        /** Returns the event that follows at once, or null. */
        ReplicaEvent store(Durable effect);

        void on(HighWatermarkMoved effect);

        void on(RaiseLogStart effect);

        void on(StoreLogStart effect);

        void on(ProduceAnswered effect);

        void on(RecordsDeleted effect);

        void on(Notify effect);

        void on(SendAlter effect);

        void on(StartFetching effect);

        void on(StopFetching effect);

        void on(AskLeaderOffsets effect);

        void on(RepairFrom effect);

        void on(SkipDamage effect);

        void on(ReadElsewhereToo effect);

        void on(AskToBeginAnew effect);

        void on(BeginAnew effect);

        void on(Happened effect);

        void on(Say effect);
    }

    // ---- effects that stage batches ----

    /** An effect that adds batches to the next write of the log. */
    sealed interface Staging extends Effect {
        @Override
        default ReplicaEvent passTo(Handler handler) {
            return handler.stage(this);
        }

        ReplicaEvent match(Cases cases);

        /** Has a method for each effect of this family, which returns the event that follows at once, or null. */
        interface Cases {
            ReplicaEvent on(Stage effect);

            ReplicaEvent on(StageFetched effect);

            ReplicaEvent on(StageRest effect);

            ReplicaEvent on(StageCopied effect);

            ReplicaEvent on(StageMirrored effect);

            ReplicaEvent on(StageFillers effect);
        }
    }

    /** Assign offsets and leader epoch to the batches of a produce request, and stage them. */
    record Stage(long token, long baseOffset, int epoch) implements Staging {
        @Override
        public ReplicaEvent match(Cases cases) {
            return cases.on(this);
        }
    }

    /** Stage a byte range of the current fetch answer. */
    record StageFetched(int from, int to, int epoch) implements Staging {
        @Override
        public ReplicaEvent match(Cases cases) {
            return cases.on(this);
        }
    }

    /**
     * Stage the part from {@code offset} on of the one batch in this byte range of the current fetch answer (G1.24).
     */
    record StageRest(int from, int to, int epoch, long offset) implements Staging {
        @Override
        public ReplicaEvent match(Cases cases) {
            return cases.on(this);
        }
    }

    /** Stage the run with this index of a {@link ReplicaEvent.CopyRequested}, unchanged (M9). */
    record StageCopied(long token, int run, int epoch) implements Staging {
        @Override
        public ReplicaEvent match(Cases cases) {
            return cases.on(this);
        }
    }

    /** Stage the run with this index of the current {@link ReplicaEvent.SourceFetched}. */
    record StageMirrored(int run, int epoch) implements Staging {
        @Override
        public ReplicaEvent match(Cases cases) {
            return cases.on(this);
        }
    }

    /** Stage batches without records for these offsets; {@code to} is exclusive (M12). */
    record StageFillers(long from, long to, int epoch) implements Staging {
        @Override
        public ReplicaEvent match(Cases cases) {
            return cases.on(this);
        }
    }

    // ---- effects that end in a sync ----

    /** An effect that changes the files of the log durably, so that the partition {@link #waits}. */
    sealed interface Durable extends Effect {
        @Override
        default ReplicaEvent passTo(Handler handler) {
            return handler.store(this);
        }

        @Override
        default boolean waits() {
            return true;
        }

        void match(Cases cases);

        /** Has a method for each effect of this family. */
        interface Cases {
            void on(PersistEpochs effect);

            void on(DropDeleted effect);

            void on(StoreCompleteFrom effect);

            void on(StoreSettlement effect);

            void on(SetAside effect);

            void on(Truncate effect);

            void on(TruncateFully effect);

            void on(StartOver effect);
        }
    }

    /** Write this epoch history to the checkpoint. */
    record PersistEpochs(EpochHistory epochs) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /** Delete the segments below the log start offset now, durably. */
    record DropDeleted() implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /** Record durably that the log is complete only if it ends at or above {@code offset} (G1.37). */
    record StoreCompleteFrom(long offset) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /** Record durably how far the leader has compacted, before its batches are appended (G1.33). */
    record StoreSettlement(Settlement settlement) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /** Keep the records from {@code offset} on in files of their own, durably, before the log loses them (B27). */
    record SetAside(long offset, String reason) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /** Truncate the log to {@code offset} or lower (G1.37), sync, and report {@link ReplicaEvent.LogTruncated}. */
    record Truncate(long offset, String reason) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /** Delete all records, restart the log at {@code offset}, sync, and report {@link ReplicaEvent.LogTruncated}. */
    record TruncateFully(long offset, String reason) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    /**
     * Delete all segments, continue with the producers and epochs of a {@link ReplicaEvent.BaseOffered}, sync, and
     * report {@link ReplicaEvent.LogTruncated}.
     */
    record StartOver(byte[] base, long logStart) implements Durable {
        @Override
        public void match(Cases cases) {
            cases.on(this);
        }
    }

    // ---- effects that never pause the partition ----

    /** The high watermark moved (R3.11). */
    record HighWatermarkMoved(long highWatermark) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Raise the log start (R3.25). */
    record RaiseLogStart(long logStart) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Make the log start durable in the background, and report {@link ReplicaEvent.LogStartStored} (R3.27). */
    record StoreLogStart(long logStart) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Answer a produce request; offsets are -1 on error. */
    record ProduceAnswered(long token, ErrorCode error, long baseOffset, long logStart, String message)
            implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /**
     * Answer a {@link ReplicaEvent.RecordsGivenUp} with the low watermark: the lowest log start of the replicas that
     * count (R3.26); -1 on error.
     */
    record RecordsDeleted(long token, ErrorCode error, long lowWatermark) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /**
     * Notify readers of a change. {@code data} is false if there is nothing new to read, only a new high watermark or
     * log start; that notification may come a little later (B8).
     */
    record Notify(long[] watchers, boolean data) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Send an AlterPartition, and report {@link ReplicaEvent.AlterAnswered} or {@link ReplicaEvent.AlterUnknown}. */
    record SendAlter(long proposal, QuorumCommand.IsrProposal request) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Start fetching from the leader; the position is asked of the replica before each fetch. */
    record StartFetching(int leader, int leaderEpoch) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    record StopFetching() implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Ask the leader for the start and end of its log (R6.35). */
    record AskLeaderOffsets(int leaderEpoch) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /**
     * Replace the damaged ranges by the batches of a replica, which may be this one (G3.3, G3.4). Report the damage
     * that is left, and then {@link ReplicaEvent.RepairEnded}.
     */
    record RepairFrom(int replica) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Like {@link RepairFrom}, but cover the damaged offsets of this range with empty batches (G3.9). */
    record SkipDamage(OffsetRange range) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /** Ask another replica to read a range that is damaged here, and report {@link ReplicaEvent.RangeRead}. */
    record ReadElsewhereToo(int replica, OffsetRange range) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /**
     * Ask the controllers to release this replica, because replica {@code whole} has the records that are damaged here;
     * report {@link ReplicaEvent.LeaveAnswered}.
     */
    record AskToBeginAnew(int whole, String reason) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

    /**
     * Set the log aside. A new replica with an empty log takes over and follows the leader; this one does nothing more.
     */
    record BeginAnew() implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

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
    record Happened(Happening what) implements Effect {
        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }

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

        @Override
        public ReplicaEvent passTo(Handler handler) {
            handler.on(this);
            return null;
        }
    }
}
