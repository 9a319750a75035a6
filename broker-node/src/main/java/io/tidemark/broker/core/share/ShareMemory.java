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

    /** This state says nothing about the records from this offset on. */
    public long end() {
        return runs.isEmpty() ? start : Math.max(start, runs.getLast().last() + 1);
    }

    /** The number of finished records from the start offset on. */
    public long done() {
        return runs.stream()
                .filter(run -> RecordState.stored(run.state, false).done())
                .mapToLong(run -> Math.max(0, run.last + 1 - Math.max(start, run.first)))
                .sum();
    }

    /** Returns this state without all that it says about the records from that offset on. */
    public ShareMemory below(long offset) {
        return new ShareMemory(
                Math.min(start, offset),
                runs.stream()
                        .filter(run -> run.first < offset)
                        .map(run -> new Stored(run.first, Math.min(run.last, offset - 1), run.state, run.deliveries))
                        .toList());
    }
}
