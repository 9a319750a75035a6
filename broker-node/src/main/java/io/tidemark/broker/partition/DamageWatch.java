package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.BatchCheck;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.SegmentLog;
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
    private List<Gap> told = List.of();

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
    public void met(long offset) {
        work.run(() -> look(offset));
    }

    private void look(long offset) {
        SegmentLog log = partition.log();
        if (looking
                || offset >= log.logEndOffset()
                || offset < log.base().map(LogBase::offset).orElse(0L)) {
            return;
        }
        if (looked.size() == MOST_OFFSETS) {
            looked.clear();
        }
        looked.add(offset);
        looking = true;
        BatchCheck check = log.damage().check(offset);
        run(check, () -> {
            looking = false;
            look(check.continuesAt());
        });
    }

    /** Reads all segments that have offsets from {@code from} up to {@code to}, exclusive, and then runs a task. */
    void search(long from, long to, Runnable then) {
        if (from >= Math.min(to, partition.log().logEndOffset())) {
            then.run();
            return;
        }
        BatchCheck check = partition.log().damage().check(from).ofWholeSegment();
        run(check, () -> search(check.segmentEnd(), to, then));
    }

    private void run(BatchCheck check, Runnable then) {
        LogDirectory directory = partition.directory();
        partition.read(
                check::run,
                problem -> work.run(() -> {
                    if (problem != null && !partition.log().damage().outdated(check)) {
                        work.fail(problem);
                    } else if (check.deviceError() != null
                            && directory == partition.directory()
                            && directory
                                    .readErrors()
                                    .tooMany(partition.loop().now().ms())) {
                        work.fail(check.deviceError());
                    } else {
                        partition.log().damage().completed(check);
                        tell();
                        then.run();
                    }
                }));
    }

    /** The damage that is known. */
    List<Gap> gaps() {
        return told;
    }

    /**
     * Reports the damaged ranges of the log to the replica if they have changed. Called after work that can find damage
     * on its way.
     */
    void tell() {
        List<Gap> gaps = partition.log().damage().gaps();
        if (!gaps.equals(told)) {
            told = gaps;
            if (gaps.isEmpty()) {
                OpenPartition.LOG.info("[{}] no damage is left", partition.name());
            } else {
                OpenPartition.LOG.warn(
                        "[{}] cannot be read from this broker's disk: {}. The broker tries a repair; check the disk",
                        partition.name(),
                        Gap.words(gaps));
            }
            work.tell(new ReplicaEvent.RecordsDamaged(partition.log().damage().offsets()));
        }
    }

    /** Called before a truncation and after a repair: new batches may get the offsets that were checked. */
    void forget() {
        looked.clear();
    }
}
