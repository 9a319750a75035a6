package io.tidemark.broker.storage.log;

import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.util.List;

/**
 * Checks suspect batches of a log, and lists the offsets that are damaged or lost. Called on the partition loop only,
 * except for methods marked "Blocking" (see the package).
 */
public final class LogDamage {
    private final SegmentLog log;
    private final SegmentList segments;
    private final LogReader reader;

    LogDamage(SegmentLog log, LogReader reader) {
        this.log = log;
        this.segments = log.segments();
        this.reader = reader;
    }

    /** Returns a task that checks whether the batch at {@code offset} is whole. Run it on a thread that may block. */
    public BatchCheck check(long offset) {
        return reader.check(offset, log.logEndOffset());
    }

    /** Takes back a task that has run; {@link #offsets} then includes what it found. */
    public void completed(BatchCheck check) {
        reader.completed(check);
    }

    /** True if the log was truncated or moved since the task was taken, so that its file may be gone. */
    public boolean outdated(BatchCheck check) {
        return check.generation() != reader.generation();
    }

    /** The offsets that are known to be unreadable. Looks at every segment. */
    public List<OffsetRange> offsets() {
        return gaps().stream().map(Gap::offsets).toList();
    }

    /** The damage that is known, as far as it ends above the log start offset. */
    public List<Gap> gaps() {
        return segments.all().stream()
                .flatMap(segment -> segment.gaps().stream())
                .filter(gap -> gap.offsets().to() > log.logStartOffset())
                .toList();
    }

    /**
     * The offsets of the lost segments that no repair has brought back, as far as they end above the log start offset.
     */
    public List<OffsetRange> lost() {
        return gaps().stream().filter(Gap::hasNoBytes).map(Gap::offsets).toList();
    }

    /** Blocking: rolls and syncs as far as necessary for all known damage to be in {@link SealedLog} segments. */
    public void seal() throws IOException {
        if (!segments.active().gaps().isEmpty()) {
            log.roll();
        }
        if (log.recoveryPoint() < segments.active().base()) {
            log.flushNow();
        }
    }
}
