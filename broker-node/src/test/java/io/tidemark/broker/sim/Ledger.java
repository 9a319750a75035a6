package io.tidemark.broker.sim;

import io.tidemark.broker.sim.PartitionHistory.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Lists the batches that one cluster has acknowledged with acks=all, and counts those that have needed an excuse. */
final class Ledger {
    private record Entry(PartitionHistory history, Batch batch, BooleanSupplier outcomeExcused) {
        /** Nothing is promised for a deleted topic. */
        boolean missing() {
            return history.forfeited() || (!history.deleted() && !history.stands(batch));
        }
    }

    private final List<Entry> entries = new ArrayList<>();

    /** @param outcomeExcused tells in the end whether a loss has ended the promises for the batch's transaction */
    void add(PartitionHistory history, Batch batch, BooleanSupplier outcomeExcused) {
        entries.add(new Entry(history, batch, outcomeExcused));
    }

    long size() {
        return entries.size();
    }

    long missing() {
        return entries.stream().filter(Entry::missing).count();
    }

    long excused() {
        return entries.stream()
                .filter(entry -> entry.missing() || entry.outcomeExcused.getAsBoolean())
                .count();
    }

    /** I3 at the end: every acknowledged batch is in the log, unless a loss names it. */
    void check() {
        for (Entry entry : entries) {
            if (entry.missing()
                    && !entry.history.forfeited()
                    && !entry.history.losses().excuse(entry.batch)) {
                throw new Violation("I3", entry.history.id() + " lacks the acknowledged " + entry.batch);
            }
        }
    }
}
