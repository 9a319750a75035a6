package io.tidemark.broker.core.share;

import java.util.List;

/**
 * The stored state of a share partition, or one write to it (Q3.1).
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

    /** Q4.16: true if this state speaks of offsets that the log has yet to give to other records. */
    public boolean isAheadOf(long logEnd) {
        return start > logEnd || !runs.isEmpty() && runs.get(runs.size() - 1).last() >= logEnd;
    }
}
