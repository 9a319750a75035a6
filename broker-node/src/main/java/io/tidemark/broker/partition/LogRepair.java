package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaEvent.RangeRead.Outcome;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.broker.storage.scrub.SegmentRepair;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Carries out one attempt to repair a log, segment after segment: fetches on the loop, writes on a reader thread, and
 * swaps. The partition goes on meanwhile. Called on the partition loop only.
 */
final class LogRepair {
    private final OpenPartition partition;
    private final DamageWatch damage;
    private final WorkOrder work;
    private final int source;
    /** Null unless records are given up. */
    private final OffsetRange skip;

    private SealedLog sealed;
    private Iterator<SealedSegment> segments;
    private SealedSegment segment;
    private SegmentRepair repair;
    private NewSegment finished;
    /** True once a segment was replaced. */
    private boolean repaired;

    LogRepair(OpenPartition partition, DamageWatch damage, int source, OffsetRange skip) {
        this.partition = partition;
        this.damage = damage;
        this.work = partition.work();
        this.source = source;
        this.skip = skip;
    }

    /**
     * Checks whether another replica can read all offsets from {@code from} up to {@code to}, exclusive (R6.40). It leaves
     * out those below the log start offset, which are deleted, so that the other replica would refuse them.
     */
    static void readElsewhere(OpenPartition partition, int replica, long from, long to, Consumer<Outcome> then) {
        long first = Math.max(from, partition.log().logStartOffset());
        fetch(partition, replica, first, copy -> {
            if (copy == null) {
                then.accept(Outcome.UNKNOWN);
            } else if (copy.end() <= first) {
                then.accept(Outcome.DAMAGED);
            } else if (copy.end() >= to) {
                then.accept(Outcome.WHOLE);
            } else {
                readElsewhere(partition, replica, copy.end(), to, then);
            }
        });
    }

    private static void fetch(OpenPartition partition, int replica, long offset, Consumer<Copy> then) {
        partition
                .loop()
                .fetchers()
                .copy(partition.id(), replica, partition.replica().state().leaderEpoch(), offset, then);
    }

    void start() {
        work.add(new Work() {
            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                work.pause(partition.log().damage()::seal, () -> {
                    sealed = partition.log().sealedForRepair(Long.MAX_VALUE);
                    segments = sealed.segments().stream()
                            .filter(SealedSegment::damaged)
                            .iterator();
                    nextSegment();
                    return null;
                });
                return null;
            }
        });
    }

    private void nextSegment() {
        damage.tell();
        if (!segments.hasNext()) {
            if (repaired) {
                TransactionRebuild.afterRepair(partition, damage);
            }
            work.tell(new ReplicaEvent.RepairEnded());
            return;
        }
        SegmentLog log = partition.log();
        segment = segments.next();
        repair = new SegmentRepair(sealed, segment, log.logStartOffset(), log.thinnedBelow() > 0);
        if (segment.size() > partition.directory().room().spareBytes()) {
            failed(new IOException("the disk has no room for a second copy of the segment"));
        } else {
            step();
        }
    }

    private void step() {
        if (repair.wanted() < 0) {
            beside(() -> finished = repair.finish(), () -> work.betweenSwaps(this::swap, this::close));
        } else if (skip != null) {
            beside(() -> repair.skip(skip), this::step);
        } else if (source == partition.replicaSettings().self()) {
            beside(repair::readAgain, this::step);
        } else if (segment.size() == 0 && partition.directory().room().low()) {
            // The size of a lost segment is unknown, and an operator may have deleted it to make room.
            failed(new IOException("the disk has no room for the lost segment"));
        } else {
            // A part of a gap costs a whole segment to write. That is worth it only when no replica has had all of it.
            Copy otherwise = partition.replica().repairHasFailed(repair.wanted()) ? Copy.NONE : null;
            fetch(
                    partition,
                    source,
                    repair.wanted(),
                    copy -> beside(() -> repair.take(copy == null ? otherwise : copy), this::step));
        }
    }

    private void swap() {
        if (finished == null
                || !partition.replica().repairSources().mayRepairWith(source, repair.cleanedTo())
                || (skip == null
                        && !partition.replica().repairSources().mayLearnEpochsFrom(source, repair.learnedTo()))) {
            close();
            return;
        }
        partition.swap(finished, repair.cleanedTo(), swapped -> {
            if (swapped) {
                repaired = true;
                sealed.learnsFrom(partition.log());
                partition.log().cleaned().dirtyFrom(segment.base());
                damage.forget();
                OpenPartition.LOG.warn(
                        "[{}] the damaged segment at offset {} was written anew {}",
                        partition.name(),
                        segment.base(),
                        skip == null
                                ? "with records from broker " + source
                                : "without " + skip + ", which an operator has given up");
            }
            close();
        });
    }

    private void beside(WorkOrder.Blocking task, Runnable then) {
        partition.read(task, problem -> work.run(problem == null ? then : () -> failed(problem), this::close));
    }

    private void failed(Throwable problem) {
        if (problem instanceof DamagedLogException) {
            damage.met(repair.readsAt());
        } else if (!(problem instanceof LogChangedException)) {
            warn(problem);
        }
        close();
    }

    private void close() {
        partition.read(repair::close, problem -> {
            if (problem != null) {
                warn(problem);
            }
            work.run(this::nextSegment);
        });
    }

    private void warn(Throwable problem) {
        OpenPartition.LOG.warn(
                "[{}] the repair of the segment at offset {} failed and is repeated: {}",
                partition.name(),
                segment.base(),
                problem.toString());
    }
}
