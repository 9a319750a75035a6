package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.Map;

/**
 * An event that a replica reacts to. Times inside events are monotonic milliseconds.
 *
 * <p>Each event belongs to one family, and each family has one owner: the part of the replica that handles its events.
 * An event must implement a method that calls its owner, so an event without a handler does not compile.
 */
public sealed interface ReplicaEvent {
    /** Passes this event to its owner. Only {@link Replica#step} calls this. */
    void deliver(Replica replica, long nowMs, Effects effects);

    // ---- for the replica as a whole ----

    /** An event that may change the role, or that concerns several parts. {@link Replica} itself handles it. */
    sealed interface ForReplica extends ReplicaEvent {}

    /** New metadata of the partition, as of {@code index}, with the brokers of its replicas. */
    record MetadataChanged(PartitionState state, Map<Integer, BrokerView> brokers, long index) implements ForReplica {
        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.metadataChanged(this, nowMs, effects);
        }
    }

    /** The partition is unchanged, but a broker of one of its replicas has changed (B14). */
    record EligibilityChanged(Map<Integer, BrokerView> brokers, long index) implements ForReplica {
        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.eligibilityChanged(this, nowMs, effects);
        }
    }

    /** This broker has applied the metadata log up to {@code index}. */
    record FeedReached(long index) implements ForReplica {
        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.feedReached(index, nowMs, effects);
        }
    }

    /**
     * The metadata says anew which records are in the cold tier. This event comes before the {@link MetadataChanged} of
     * the same cluster image.
     */
    record PointerMoved(TierPointer pointer) implements ForReplica {
        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.pointerMoved(pointer, nowMs, effects);
        }
    }

    /**
     * The producers and epochs at {@code offset}, where a log can continue without the earlier batches. A follower gets
     * them from its leader (H10), and a replica that {@link Replica#awaitsBase} from the manifest (H8).
     *
     * @param stored the serialized form, which only the log reads
     */
    record BaseOffered(int leaderEpoch, long offset, long logStart, EpochHistory epochs, byte[] stored)
            implements ForReplica {
        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.baseOffered(this, effects);
        }
    }

    /** The log was truncated and synced, at the batch boundary at or below the requested offset. */
    record LogTruncated(long logStart, long localStart, long end, EpochHistory epochs) implements ForReplica {
        public LogTruncated(long logStart, long end, EpochHistory epochs) {
            this(logStart, logStart, end, epochs);
        }

        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.truncated(this, nowMs, effects);
        }
    }

    /**
     * The partition was deleted, moved away from this broker, or has failed: all waiting requests fail and all readers
     * are notified.
     */
    record Removed() implements ForReplica {
        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.removed(effects);
        }
    }

    /**
     * A deadline may have passed.
     *
     * @param lateMs for how long the broker itself was just blocked, as far as it knows
     */
    record Tick(long lateMs) implements ForReplica {
        public Tick() {
            this(0);
        }

        @Override
        public void deliver(Replica replica, long nowMs, Effects effects) {
            replica.tick(lateMs, nowMs, effects);
        }
    }

    // ---- for a leader ----

    /** An event that only a leader handles. */
    sealed interface ForLeader extends ReplicaEvent {
        @Override
        default void deliver(Replica replica, long nowMs, Effects effects) {
            replica.toLeader(this, nowMs, effects);
        }

        void applyTo(Leading leader, long nowMs, Effects effects);

        /** Asked of a replica that leads: false if its kind of partition does not take this event. */
        default boolean isTakenBy(Replica replica) {
            return true;
        }

        /** Called in place of {@link #applyTo} if no leader takes the event. A request must be answered here. */
        default void refuse(Effects effects) {}
    }

    /**
     * A client produces batches that have been validated.
     *
     * @param token identifies the waiting request
     * @param acks -1, 0, 1 or {@link #ACKS_NOBODY}
     * @param offsets number of offsets that the batches take, at least 1
     * @param verdict of the producer state
     */
    record ProduceRequested(long token, short acks, long deadlineMs, int offsets, ProducerVerdict verdict)
            implements ForLeader {
        /** No client relies on the answer, so the leader appends the batch even without its lease (T0.1). */
        public static final short ACKS_NOBODY = 2;

        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.produce(this, nowMs, effects);
        }

        @Override
        public boolean isTakenBy(Replica replica) {
            return replica.takesWrites();
        }

        @Override
        public void refuse(Effects effects) {
            effects.add(new Effect.ProduceAnswered(token, ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1, null));
        }
    }

    /** The broker has refused a batch for want of disk space, and its client will send it again (R5.36). */
    record ProduceRefused() implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.produceRefused(nowMs);
        }
    }

    /** The records below {@code end} are written and wait for a sync. Followers may fetch them already (B16). */
    record Unsynced(long end) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.unsynced(end, nowMs, effects);
        }
    }

    /**
     * A restore sends the offsets {@code from} up to {@code to} of a partition (M9). The base offset of the answer is
     * the offset at which the restore continues.
     *
     * @param runs the validated batches among these offsets, in order and without overlaps
     */
    record CopyRequested(long token, long from, long to, List<CopiedRun> runs, long deadlineMs) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.copy(this, nowMs, effects);
        }

        @Override
        public void refuse(Effects effects) {
            effects.add(new Effect.ProduceAnswered(token, ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1, null));
        }
    }

    /** The source of a mirror has sent batches, which continue the log without a gap (M9). */
    record SourceFetched(List<CopiedRun> runs) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.copy(this, effects);
        }

        @Override
        public boolean isTakenBy(Replica replica) {
            return replica.leadsMirror();
        }

        @Override
        public void refuse(Effects effects) {
            throw new Check.Violation("only the leader of a mirrored partition takes batches of a source");
        }
    }

    /** Batches of one leader epoch that cover all offsets {@code from} up to {@code to}, exclusive. */
    record CopiedRun(long from, long to, int epoch) {}

    /** The source of a mirror has deleted the records below this offset (M13). */
    record SourceDeleted(long logStart) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.deleteBelow(logStart, effects);
        }

        @Override
        public boolean isTakenBy(Replica replica) {
            return replica.leadsMirror();
        }
    }

    /**
     * A client deletes all records below {@code offset} (DeleteRecords, R3.26).
     *
     * @param token identifies the waiting request
     * @param offset -1 stands for the high watermark
     */
    record RecordsGivenUp(long token, long offset, long deadlineMs) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.giveUp(this, nowMs, effects);
        }

        @Override
        public void refuse(Effects effects) {
            effects.add(new Effect.RecordsDeleted(token, ErrorCode.NOT_LEADER_OR_FOLLOWER, -1));
        }
    }

    /** Retention of the cold tier no longer keeps the records below this offset (H11). */
    record RecordsExpired(long offset) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.deleteBelow(offset, effects);
        }
    }

    /**
     * The controllers answered an AlterPartition. Epochs and ISR are those after the change, defined only if the error
     * is NONE.
     */
    record AlterAnswered(
            long proposal, ErrorCode error, long index, int leaderEpoch, int partitionEpoch, List<Integer> isr)
            implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.alterAnswered(this, nowMs, effects);
        }
    }

    /** An attempt of an AlterPartition ended without an answer. */
    record AlterUnknown(long proposal) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.alterUnknown(proposal, nowMs);
        }
    }

    /**
     * A fetch session no longer includes this partition, so its fetches say nothing about the partition any more (B6,
     * B14).
     */
    record SessionLeft(SessionClock clock) implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.sessionLeft(clock);
        }
    }

    /** The broker's lease has run out: waiting consumers may have to be refused (B6). */
    record LeaseRanOut() implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.leaseRanOut(nowMs, effects);
        }
    }

    /** The cleaner needs to know how far all replicas have compacted, or has compacted this log further (G1.31). */
    record SettlementDue() implements ForLeader {
        @Override
        public void applyTo(Leading leader, long nowMs, Effects effects) {
            leader.reviewBound(effects);
        }
    }

    // ---- for a follower ----

    /** An event that only a follower handles. Other roles ignore it. */
    sealed interface ForFollower extends ReplicaEvent {
        @Override
        default void deliver(Replica replica, long nowMs, Effects effects) {
            replica.toFollower(this, nowMs, effects);
        }

        void applyTo(Following follower, long nowMs, Effects effects);
    }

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
            implements ForFollower {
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

        @Override
        public void applyTo(Following follower, long nowMs, Effects effects) {
            follower.fetchAnswered(this, nowMs, effects);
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
    record LeaderOffsets(int leaderEpoch, long earliest, long latest) implements ForFollower {
        @Override
        public void applyTo(Following follower, long nowMs, Effects effects) {
            follower.leaderOffsets(this, effects);
        }
    }

    /** A fetch, or a request for the leader's offsets, failed as a whole. */
    record FetchFailed(int leaderEpoch) implements ForFollower {
        @Override
        public void applyTo(Following follower, long nowMs, Effects effects) {
            follower.fetchFailed(leaderEpoch, nowMs);
        }
    }

    // ---- for the offsets of the log ----

    /** A change of the log that leaves the role as it is. Every role handles it. */
    sealed interface ForLog extends ReplicaEvent {
        @Override
        default void deliver(Replica replica, long nowMs, Effects effects) {
            applyTo(replica.role(), nowMs, effects);
        }

        void applyTo(Role role, long nowMs, Effects effects);
    }

    /** The records below {@code end} are written (B22), and synced if the topic asks for that (B16). */
    record Written(long end) implements ForLog {
        @Override
        public void applyTo(Role role, long nowMs, Effects effects) {
            role.written(end, nowMs, effects);
        }
    }

    /** Retention has raised the log start. {@link LogStartStored} follows when the segments are deleted durably. */
    record LogStartMoved(long logStart, long localStart) implements ForLog {
        public LogStartMoved(long logStart) {
            this(logStart, logStart);
        }

        @Override
        public void applyTo(Role role, long nowMs, Effects effects) {
            role.segmentsDeleted(logStart, localStart, effects);
        }
    }

    /** The log start is durable: after any crash the log starts at {@code logStart} or above it. */
    record LogStartStored(long logStart) implements ForLog {
        @Override
        public void applyTo(Role role, long nowMs, Effects effects) {
            role.logStartStored(logStart, effects);
        }
    }

    /** The log has derived its transactions again or closed deleted ones, which may move the last stable offset. */
    record TransactionsRebuilt() implements ForLog {
        @Override
        public void applyTo(Role role, long nowMs, Effects effects) {
            role.transactionsRebuilt(effects);
        }
    }

    // ---- for the repair of damage ----

    /** A step in the repair of damaged records, which goes on in every role. */
    sealed interface ForDamage extends ReplicaEvent {
        @Override
        default void deliver(Replica replica, long nowMs, Effects effects) {
            replica.toDamage(this, nowMs, effects);
        }

        void applyTo(DamagedRecords damage, PartitionState state, long appliedIndex, long nowMs, Effects effects);
    }

    /** All ranges of the log that are known to be damaged (R6.40). */
    record RecordsDamaged(List<OffsetRange> ranges) implements ForDamage {
        @Override
        public void applyTo(
                DamagedRecords damage, PartitionState state, long appliedIndex, long nowMs, Effects effects) {
            damage.found(ranges, state, nowMs, effects);
        }
    }

    /** The repair that an effect has started is over, with or without success. */
    record RepairEnded() implements ForDamage {
        @Override
        public void applyTo(
                DamagedRecords damage, PartitionState state, long appliedIndex, long nowMs, Effects effects) {
            damage.repairEnded(state, nowMs, effects);
        }
    }

    /** An operator wants another attempt now, and gives up {@code skip} if no replica has it; null gives up nothing. */
    record RepairOrdered(OffsetRange skip) implements ForDamage {
        @Override
        public void applyTo(
                DamagedRecords damage, PartitionState state, long appliedIndex, long nowMs, Effects effects) {
            damage.ordered(skip, state, nowMs, effects);
        }
    }

    /** Another replica was asked to read a range that is damaged here. */
    record RangeRead(int replica, OffsetRange range, Outcome outcome) implements ForDamage {
        /** What is known of the other replica's copy. */
        public enum Outcome {
            /** It has read the whole range without an error. */
            WHOLE,
            /** It has answered that it cannot read a part of the range. */
            DAMAGED,
            /** It has not answered, or not about that range. */
            UNKNOWN
        }

        @Override
        public void applyTo(
                DamagedRecords damage, PartitionState state, long appliedIndex, long nowMs, Effects effects) {
            damage.read(replica, range, outcome, state, nowMs, effects);
        }
    }

    /**
     * The controllers answered the request to give up this replica's log: the index of the metadata entry that releases
     * the replica, -1 if they refused.
     */
    record LeaveAnswered(long index) implements ForDamage {
        @Override
        public void applyTo(
                DamagedRecords damage, PartitionState state, long appliedIndex, long nowMs, Effects effects) {
            damage.answered(index, state, appliedIndex, nowMs, effects);
        }
    }

    // ---- for the list of readers ----

    /** A change of the readers that wait for this partition. */
    sealed interface ForWatchers extends ReplicaEvent {
        @Override
        default void deliver(Replica replica, long nowMs, Effects effects) {
            applyTo(replica.watchers());
        }

        void applyTo(Watchers watchers);
    }

    /** Registers a reader, which is notified of changes until {@link Unwatch}. */
    record Watch(long watcher, boolean follower) implements ForWatchers {
        @Override
        public void applyTo(Watchers watchers) {
            watchers.add(watcher, follower);
        }
    }

    record Unwatch(long watcher) implements ForWatchers {
        @Override
        public void applyTo(Watchers watchers) {
            watchers.remove(watcher);
        }
    }
}
