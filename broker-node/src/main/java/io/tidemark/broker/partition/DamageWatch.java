package io.tidemark.broker.partition;

import io.tidemark.broker.log.BatchCheck;
import io.tidemark.broker.log.SegmentLog;
import io.tidemark.broker.replica.ReplicaEvent;
import io.tidemark.broker.work.WorkOrder;
import io.tidemark.model.OffsetRange;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a batch of one partition when there is reason to doubt it, and reports damaged records to the replica (R6.41).
 *
 * <p>Consumers do not report a wrong checksum. They request the same offset again, in the same session or after a
 * restart, so this class recognises them by their client id. If several share an id, a batch is sometimes checked
 * without need. Called on the partition loop only.
 */
public final class DamageWatch {
    private static final int MOST_READERS = 50;
    private static final int MOST_OFFSETS = 100;

    private final OpenPartition partition;
    private final WorkOrder work;
    /** The offset from which each reader was last given records. The least recently used entry is dropped first. */
    private final Map<String, Long> given = new LinkedHashMap<>(0, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MOST_READERS;
        }
    };

    /**
     * Offsets that were checked, so that they are not checked again for each retry: a consumer that fails for another
     * reason retries forever.
     */
    private final Set<Long> looked = new HashSet<>(0);

    private boolean looking;
    private List<OffsetRange> told = List.of();

    DamageWatch(OpenPartition partition) {
        this.partition = partition;
        this.work = partition.work();
    }

    /** Called when a reader sends a new request for records from {@code offset} on. */
    public void asked(String reader, long offset) {
        Long before = given.get(reader);
        if (before != null && before == offset && !looked.contains(offset)) {
            met(offset);
        }
    }

    /** Called when a reader is given records from {@code offset} on. */
    public void gave(String reader, long offset) {
        given.put(reader, offset);
    }

    /** Checks the batch that contains {@code offset}, because a read of it has failed. */
    void met(long offset) {
        work.run(() -> look(offset));
    }

    private void look(long offset) {
        SegmentLog log = partition.log();
        if (looking || offset >= log.logEndOffset() || offset < log.logStartOffset()) {
            return;
        }
        if (looked.size() == MOST_OFFSETS) {
            looked.clear();
        }
        looked.add(offset);
        looking = true;
        BatchCheck check = log.check(offset);
        partition.loop().ports().readers().execute(() -> {
            Throwable problem = WorkOrder.problemOf(check::run);
            partition.loop().post(() -> {
                looking = false;
                work.run(() -> checked(check, problem));
            });
        });
    }

    private void checked(BatchCheck check, Throwable problem) {
        if (problem != null) {
            work.fail(problem);
        } else {
            partition.log().completed(check);
            tell();
            look(check.continuesAt());
        }
    }

    /**
     * Reports the damaged ranges of the log to the replica if they have changed. Called after work that can find damage
     * on its way.
     */
    void tell() {
        List<OffsetRange> damaged = partition.log().damaged();
        if (!damaged.equals(told)) {
            told = damaged;
            work.tell(new ReplicaEvent.RecordsDamaged(damaged));
        }
    }

    /** Must be called before the log is truncated: new batches may get the offsets that were checked. */
    void forget() {
        looked.clear();
    }
}
