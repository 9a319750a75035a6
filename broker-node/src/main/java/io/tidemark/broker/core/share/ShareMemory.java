package io.tidemark.broker.core.share;

import java.util.List;

/**
 * The state of a share partition as the share coordinator stores it, or one write to it: the start offset, and ranges
 * of records (runs) with their state and delivery count. Locks are not stored (Q3.1).
 *
 * @param start negative until the first start offset is written
 * @param runs in order; a write has only those that changed
 */
public record ShareMemory(long start, List<Stored> runs) {
    /** @param state see {@link RecordState#code} */
    public record Stored(long first, long last, byte state, int deliveries) {}

    /** True until the first start offset is written. */
    public boolean isNew() {
        return start < 0;
    }

    /** True if this state covers offsets that the log does not have, and will give to other records (Q4.16). */
    public boolean isAheadOf(long logEnd) {
        return start > logEnd || !runs.isEmpty() && runs.get(runs.size() - 1).last() >= logEnd;
    }
}
