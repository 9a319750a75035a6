package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.scrub.Scrubbable;
import io.tidemark.broker.storage.scrub.Scrubber;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.metadata.RepairOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects the log of one partition with the broker's scrubber, and takes the orders of operators. Called on the
 * partition loop only, except for the methods of {@link Scrubbable}.
 */
public final class LogScrub implements Scrubbable {
    /**
     * @param progress null before the scrubber has seen the log
     * @param repairs segments that were written anew since the log was opened
     * @param order the number of the last {@link RepairOrder} whose search is over; -1 if there is none
     */
    public record Status(Progress progress, List<Gap> gaps, int repairs, long order) {}

    private final OpenPartition partition;
    private final WorkOrder work;
    private final LogWriter writer;
    private final DamageWatch damage;
    private volatile Progress progress;

    private record Checked(SealedLog log, SealedSegment segment, long wallMs) {}

    /** Checks that are stored together, so that a repair never waits behind one swap for each of them. */
    private final List<Checked> unstored = new ArrayList<>(0);
    /** The end of the segments that were sealed at the last offer. */
    private long offeredTo;

    private long orderTaken = -1;
    private long orderSearched = -1;

    LogScrub(OpenPartition partition, LogWriter writer, DamageWatch damage) {
        this.partition = partition;
        this.work = partition.work();
        this.writer = writer;
        this.damage = damage;
    }

    public Status status() {
        int repairs = partition.log() == null ? 0 : partition.log().cleaned().repairs();
        return new Status(progress, damage.gaps(), repairs, orderSearched);
    }

    /** Offers the log. Segments that are offered for the second time become cold: the page cache may have lost them. */
    public void offerTo(Scrubber scrubber) {
        work.run(() -> {
            SealedLog log = partition.log().sealedForRepair(partition.highWatermark());
            long coldTo = offeredTo;
            for (SealedSegment segment : log.segments()) {
                offeredTo = segment.end();
                if (offeredTo <= coldTo) {
                    segment.cool();
                }
            }
            if (log.segments().isEmpty()) {
                progress = new Progress(0, 0, -1);
            } else {
                scrubber.offer(this, log);
            }
            if (log.limit() == SealedLog.Limit.NOT_SYNCED) {
                writer.syncs.syncSoon();
            }
        });
    }

    /** Searches for damage and starts a repair. An order that comes again is ignored. */
    public void carryOut(RepairOrder order) {
        if (order.number() == orderTaken) {
            return;
        }
        orderTaken = order.number();
        OffsetRange skip = order.skip();
        work.run(() -> damage.search(
                skip == null ? 0 : skip.from(), skip == null ? partition.log().logEndOffset() : skip.to(), () -> {
                    work.tell(new ReplicaEvent.RepairOrdered(skip));
                    work.run(() -> orderSearched = order.number());
                }));
    }

    @Override
    public LogName name() {
        return partition.name();
    }

    @Override
    public void progress(Progress newer) {
        progress = newer;
    }

    @Override
    public void checked(SealedLog log, SealedSegment segment, long wallMs) {
        partition.loop().post(() -> {
            unstored.add(new Checked(log, segment, wallMs));
            if (unstored.size() == 1) {
                work.betweenSwaps(this::store, unstored::clear);
            }
        });
    }

    private void store() {
        List<Checked> checks = unstored.stream()
                .filter(check -> partition.log().cleaned().stillHas(check.log, check.segment))
                .toList();
        unstored.clear();
        work.swap(
                () -> {
                    for (Checked check : checks) {
                        check.segment.checkedAt(check.wallMs, check.log.settings());
                    }
                },
                problem -> {
                    if (problem != null) {
                        work.fail(problem);
                    }
                });
    }

    @Override
    public void suspect(SealedLog log, SealedSegment segment) {
        Runnable search = () -> {
            if (partition.log().cleaned().stillHas(log, segment)) {
                damage.search(segment.base(), segment.end(), () -> {});
            }
        };
        partition.loop().post(() -> work.betweenSwaps(search, () -> {}));
    }
}
