package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.Map;

/** An event that a replica reacts to. Times inside events are monotonic milliseconds. */
public sealed interface ReplicaEvent {
    /** New metadata of the partition, as of {@code index}, with the brokers of its replicas. */
    record MetadataChanged(PartitionState state, Map<Integer, BrokerView> brokers, long index)
            implements ReplicaEvent {}

    /** The partition is unchanged, but a broker of one of its replicas has changed (B14). */
    record EligibilityChanged(Map<Integer, BrokerView> brokers, long index) implements ReplicaEvent {}

    /** This broker has applied the metadata log up to {@code index}. */
    record FeedReached(long index) implements ReplicaEvent {}

    /**
     * A client produces batches that have been validated.
     *
     * @param token identifies the waiting request
     * @param acks -1, 0, 1 or {@link #ACKS_NOBODY}
     * @param offsets number of offsets that the batches take, at least 1
     * @param verdict of the producer state
     */
    record ProduceRequested(long token, short acks, long deadlineMs, int offsets, ProducerVerdict verdict)
            implements ReplicaEvent {
        /** No client relies on the answer, so the leader appends the batch even without its lease (T0.1). */
        public static final short ACKS_NOBODY = 2;
    }

    /**
     * A tool sends the offsets {@code from} up to {@code to} of a copied partition (M9). The base offset of the answer is
     * the offset at which the tool continues.
     *
     * @param runs the validated batches among these offsets, in order and without overlaps
     */
    record CopyRequested(long token, long from, long to, List<CopiedRun> runs, long deadlineMs)
            implements ReplicaEvent {}

    /** The source of a mirror has sent batches, which continue the log without a gap (M9). */
    record SourceFetched(List<CopiedRun> runs) implements ReplicaEvent {}

    /** The source of a mirror has deleted the records below this offset (M13). */
    record SourceDeleted(long logStart) implements ReplicaEvent {}

    /** Batches of one leader epoch that cover all offsets {@code from} up to {@code to}, exclusive. */
    record CopiedRun(long from, long to, int epoch) {}

    /** R5.36: the broker has refused a batch for want of disk space, and its client will send it again. */
    record ProduceRefused() implements ReplicaEvent {}

    /** The records below {@code end} count: they are written (B22), and synced if the topic asks for that (B16). */
    record Written(long end) implements ReplicaEvent {}

    /** The records below {@code end} are written and wait for a sync. Followers may fetch them already (B16). */
    record Unsynced(long end) implements ReplicaEvent {}

    /**
     * A client deletes all records below {@code offset} (DeleteRecords, R3.26).
     *
     * @param token identifies the waiting request
     * @param offset -1 stands for the high watermark
     */
    record RecordsGivenUp(long token, long offset, long deadlineMs) implements ReplicaEvent {}

    /**
     * The controllers answered an AlterPartition. Epochs and ISR are those after the change, defined only if the error
     * is NONE.
     */
    record AlterAnswered(
            long proposal, ErrorCode error, long index, int leaderEpoch, int partitionEpoch, List<Integer> isr)
            implements ReplicaEvent {}

    /** An attempt of an AlterPartition ended without an answer. */
    record AlterUnknown(long proposal) implements ReplicaEvent {}

    /**
     * The leader answered a fetch that was sent for this leader epoch and offset.
     *
     * @param diverging where the leader's log diverges from this one, undefined if it does not
     * @param batches in the order of the answer; empty on error
     * @param compacted how far the leader's log was compacted when it read them
     */
    record FetchAnswered(
            int leaderEpoch,
            long offset,
            ErrorCode error,
            EpochAndOffset diverging,
            long highWatermark,
            long logStart,
            List<FetchedBatch> batches,
            CompactedTo compacted)
            implements ReplicaEvent {
        /** Returns the answer that the leader would have given if it had had no records to send. */
        public FetchAnswered withoutRecords() {
            return new FetchAnswered(
                    leaderEpoch, offset, error, diverging, highWatermark, logStart, List.of(), compacted);
        }

        /** Creates the answer of a log that was never compacted. */
        public FetchAnswered(
                int leaderEpoch,
                long offset,
                ErrorCode error,
                EpochAndOffset diverging,
                long highWatermark,
                long logStart,
                List<FetchedBatch> batches) {
            this(leaderEpoch, offset, error, diverging, highWatermark, logStart, batches, CompactedTo.NOTHING);
        }
    }

    /** One batch of a fetch answer: offsets, epoch, and its bytes as a range of the answer's records. */
    record FetchedBatch(long baseOffset, long lastOffset, int epoch, int from, int to, Shape shape) {
        /** Says what compaction may have done to a batch. */
        public enum Shape {
            /** The batch is as its producer sent it, and the same on every replica. */
            ORIGINAL,
            /** The batch has a record for each offset, but the records may come from several batches. */
            GATHERED,
            /** Records of the batch were removed. */
            THINNED
        }

        public FetchedBatch(long baseOffset, long lastOffset, int epoch, int from, int to) {
            this(baseOffset, lastOffset, epoch, from, to, Shape.ORIGINAL);
        }
    }

    /** Start and end of the leader's log, requested after an out-of-range answer (R6.35). */
    record LeaderOffsets(int leaderEpoch, long earliest, long latest) implements ReplicaEvent {}

    /** A fetch, or a request for the leader's offsets, failed as a whole. */
    record FetchFailed(int leaderEpoch) implements ReplicaEvent {}

    /** The log was truncated and synced, at the batch boundary at or below the requested offset. */
    record LogTruncated(long logStart, long localStart, long end, EpochHistory epochs) implements ReplicaEvent {
        public LogTruncated(long logStart, long end, EpochHistory epochs) {
            this(logStart, logStart, end, epochs);
        }
    }

    /** The metadata has a new pointer into the cold tier. It comes before the {@link MetadataChanged} of its image. */
    record PointerMoved(TierPointer pointer) implements ReplicaEvent {}

    /** Retention of the cold tier no longer keeps the records below this offset (H11). */
    record RecordsExpired(long offset) implements ReplicaEvent {}

    /**
     * The producers and epochs at {@code offset}, where a log can continue without the earlier batches. A follower gets
     * them from its leader (H10), and a replica that {@link Replica#awaitsBase} from the manifest (H8).
     *
     * @param stored the serialized form, which only the log reads
     */
    record BaseOffered(int leaderEpoch, long offset, long logStart, EpochHistory epochs, byte[] stored)
            implements ReplicaEvent {}

    /** Retention has raised the log start. {@link LogStartStored} follows when the segments are deleted durably. */
    record LogStartMoved(long logStart, long localStart) implements ReplicaEvent {
        public LogStartMoved(long logStart) {
            this(logStart, logStart);
        }
    }

    /** The log start is durable: after any crash the log starts at {@code logStart} or above it. */
    record LogStartStored(long logStart) implements ReplicaEvent {}

    /** Registers a reader, which is notified of changes until {@link Unwatch}. */
    record Watch(long watcher, boolean follower) implements ReplicaEvent {}

    record Unwatch(long watcher) implements ReplicaEvent {}

    /**
     * The partition was deleted, moved away from this broker, or has failed: all waiting requests fail and all readers
     * are notified.
     */
    record Removed() implements ReplicaEvent {}

    /**
     * A fetch session no longer includes this partition, so its fetches say nothing about the partition any more (B6,
     * B14).
     */
    record SessionLeft(SessionClock clock) implements ReplicaEvent {}

    /** The broker's lease has run out: waiting consumers may have to be refused (B6). */
    record LeaseRanOut() implements ReplicaEvent {}

    /** All ranges of the log that are known to be damaged (R6.40). */
    record RecordsDamaged(List<OffsetRange> ranges) implements ReplicaEvent {}

    /** The log has derived its transactions again or closed deleted ones, which may move the last stable offset. */
    record TransactionsRebuilt() implements ReplicaEvent {}

    /** The cleaner looks at the log, or has settled it further (G1.31). */
    record SettlementDue() implements ReplicaEvent {}

    /** The repair that an effect has started is over, with or without success. */
    record RepairEnded() implements ReplicaEvent {}

    /** An operator wants another attempt now, and gives up {@code skip} if no replica has it; null gives up nothing. */
    record RepairOrdered(OffsetRange skip) implements ReplicaEvent {}

    /** Another replica was asked to read a range that is damaged here. */
    record RangeRead(int replica, OffsetRange range, Outcome outcome) implements ReplicaEvent {
        /** What is known of the other replica's copy. */
        public enum Outcome {
            /** It has read the whole range without an error. */
            WHOLE,
            /** It has answered that it cannot read a part of the range. */
            DAMAGED,
            /** It has not answered, or not about that range. */
            UNKNOWN
        }
    }

    /**
     * The controllers answered the request to give up this replica's log: the index of the metadata entry that releases
     * the replica, -1 if they refused.
     */
    record LeaveAnswered(long index) implements ReplicaEvent {}

    /**
     * A deadline may have passed.
     *
     * @param lateMs for how long the broker itself has just stood still, as far as it knows
     */
    record Tick(long lateMs) implements ReplicaEvent {
        public Tick() {
            this(0);
        }
    }
}
