package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.log.DeletedSegments;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TimestampLookup;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.time.Instant;

/**
 * Periodic maintenance of the log of one partition: retention, and the removal of silent producers. Called on the
 * partition loop only.
 */
public final class LogUpkeep {
    private final OpenPartition partition;
    private final DamageWatch damage;
    private final MirroredPartition mirror;
    /** The timestamp in the future that was warned about last, so that each is logged once; -1 if none. */
    private long complainedOf = -1;
    /** The log end offset at the last check; -1 before the first. */
    private long endAtLastCheck = -1;

    LogUpkeep(OpenPartition partition, DamageWatch damage, MirroredPartition mirror) {
        this.partition = partition;
        this.damage = damage;
        this.mirror = mirror;
    }

    /** R5.35: forgets producers that have not written for too long. */
    public void forgetSilentProducers(TrustedTime time) {
        partition.work().add(new Work() {
            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                partition.log().forgetSilentProducers(search(time));
                partition.countProducers();
                return null;
            }
        });
    }

    private ProducerStates.Search search(TrustedTime time) {
        PartitionState state = partition.replica().state();
        long keepMs = partition.log().settings().producerIdExpirationMs();
        return new ProducerStates.Search(
                partition.loop().now().ms(),
                state != null
                        && state.isr().contains(partition.replicaSettings().self())
                        && state.copy().mode() == CopyState.Mode.WRITABLE,
                partition.loop().ports().producers().isNearlyFull() ? time.judging(keepMs) - keepMs : Long.MIN_VALUE);
    }

    /**
     * R3.17: the leader deletes the segments that retention no longer keeps. Every other replica only deletes segments
     * below its log start offset, which follows that of the leader. Its own clock, settings and log size do not count.
     */
    public void applyRetention(TrustedTime time) {
        partition.work().add(new Round(time, null));
    }

    public LogHold hold() {
        return partition.hold;
    }

    /** Passes a new pointer to the replica, and deletes the segments that it has left to the cold tier (H9). */
    void pointerMoved(TierPointer pointer) {
        WorkOrder work = partition.work();
        work.tell(new ReplicaEvent.PointerMoved(pointer));
        work.run(() -> {
            if (lacksBase() || releasedTo() > partition.log().localStartOffset()) {
                applyRetention(TrustedTime.NONE);
            }
        });
    }

    private long releasedTo() {
        return partition.replica().releasedTo(partition.log().skippedByProducers());
    }

    /** True if the store has records of this log, but recovery would still take the first segment for its start. */
    private boolean lacksBase() {
        SegmentLog log = partition.log();
        return !partition.pointer().isEmpty() && log.base().isEmpty() && log.sizeInBytes() > 0;
    }

    long limit(TrustedTime time) {
        return Math.max(mirror.retentionLimit(), partition.replica().retentionLimit(time.judging(0)));
    }

    /**
     * Deletes some segments. The next round comes behind the requests that are waiting by then, so that they do not
     * wait for the deletion of a whole log (G2.4).
     */
    private final class Round extends Work {
        private final TrustedTime time;
        /** What the earlier rounds of this check have deleted; null for the first. */
        private final DeletedSegments before;

        private DeletedSegments deleted;
        private boolean takesBase;

        Round(TrustedTime time, DeletedSegments before) {
            this.time = time;
            this.before = before;
        }

        @Override
        public boolean afterWrite() {
            return true;
        }

        @Override
        public ReplicaEvent run() {
            SegmentLog log = partition.log();
            WorkOrder work = partition.work();
            long limit = limit(time);
            log.retention().release(releasedTo());
            log.retention().lengthen(time);
            log.retention().keepFrom(partition.hold.segmentsFrom());
            takesBase = lacksBase();
            if (!takesBase && !log.retention().due(time.nowMs(), limit)) {
                checked(before);
            } else if (work.swapping()) {
                work.betweenSwaps(() -> work.add(this), () -> {});
            } else {
                WorkOrder.Blocking expire = () -> {
                    if (takesBase) {
                        log.retention().takeBase();
                    }
                    deleted = log.retention().round(time.nowMs(), limit);
                };
                if (log.retention().flushesOldestSegment()) {
                    work.pause(expire, this::done);
                } else {
                    work.pauseAtOnce(expire, this::done);
                }
            }
            return null;
        }

        private ReplicaEvent done() {
            SegmentLog log = partition.log();
            if (takesBase || deleted.segments() > 0) {
                deleteFiles(log, Math.min(deleted.to(), log.logStartOffset()));
            }
            DeletedSegments all = before == null ? deleted : before.and(deleted);
            if (deleted.segments() > 0 && log.retention().due(time.nowMs(), limit(time))) {
                partition.loop().post(() -> partition.work().add(new Round(time, all)));
            } else {
                checked(all);
            }
            damage.tell();
            return new ReplicaEvent.LogStartMoved(log.logStartOffset(), log.localStartOffset());
        }
    }

    /** R3.27: until the files below {@code firstKept} are gone, a crash brings their records back. */
    private void deleteFiles(SegmentLog log, long firstKept) {
        WorkOrder work = partition.work();
        work.swap(
                () -> log.retention()
                        .deleteExpired(partition.directory().workers().blocking()),
                problem -> {
                    if (problem == null) {
                        work.tell(new ReplicaEvent.LogStartStored(firstKept));
                    } else {
                        work.fail(problem);
                    }
                });
    }

    /** @param deleted null if there was nothing to do */
    private void checked(DeletedSegments deleted) {
        SegmentLog log = partition.log();
        if (deleted != null && deleted.segments() > 0) {
            OpenPartition.LOG.info("[{}] {}{}", partition.name(), deleted.words(log.settings()), youngest(deleted));
        }
        endAtLastCheck = log.logEndOffset();
        long future =
                log.retention().heldBy().map(TimestampLookup.Found::timestamp).orElse(-1L);
        if (future >= 0 && future != complainedOf) {
            OpenPartition.LOG.warn(
                    "[{}] retention.ms deletes no records from offset {} on, because the record at offset {} has the"
                            + " timestamp {}, in the future. message.timestamp.after.max.ms refuses such records;"
                            + " retention.bytes and DeleteRecords delete them",
                    partition.name(),
                    log.logStartOffset(),
                    log.retention().heldBy().get().offset(),
                    Instant.ofEpochMilli(future));
        }
        complainedOf = future;
    }

    /** G2.3: records with old timestamps can expire as soon as they are written. */
    private String youngest(DeletedSegments deleted) {
        boolean surprising = deleted.reasons().contains(DeletedSegments.Reason.AGE)
                && endAtLastCheck >= 0
                && deleted.to() > endAtLastCheck;
        return surprising
                ? "; those from offset " + Math.max(deleted.from(), endAtLastCheck)
                        + " on were written since the last check, with old timestamps"
                : "";
    }
}
