package io.tidemark.broker.sim;

import io.tidemark.broker.sim.PartitionHistory.Batch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Names the exposed batches that one partition has lost: in unclean elections, in rewinds, and to restored snapshots.
 * These batches are the only excuse that a check may accept. Whatever is written behind the losses is judged in full.
 */
final class Losses {
    /**
     * @param epoch the leader epoch of the log that goes on
     * @param from the first offset that this log lacks
     * @param deletedBelow nobody has compared the records of this log below that offset with the exposed ones
     * @param atMicros when its leader took over
     */
    record Loss(int epoch, long from, long deletedBelow, long atMicros) {}

    private final List<Loss> all = new ArrayList<>();
    private final Set<Batch> taken = new HashSet<>();
    private final Set<Batch> unmarked = new HashSet<>();

    /** @param batches none if the leader of an unclean election has all exposed ones */
    void add(Loss loss, Collection<Batch> batches) {
        all.add(loss);
        taken.addAll(batches);
    }

    /** Adds a batch that a replica exposes before it learns of the last loss. */
    void addLate(Batch batch) {
        taken.add(batch);
    }

    /** Adds the batches of a transaction that has no marker below the last loss. */
    void addUnmarked(Collection<Batch> batches) {
        unmarked.addAll(batches);
    }

    int count() {
        return all.size();
    }

    boolean none() {
        return all.isEmpty();
    }

    /** Returns the batches that were lost. A later election may have brought some of them back. */
    Set<Batch> taken() {
        return Collections.unmodifiableSet(taken);
    }

    /** Returns the batches whose outcome a loss may have changed. */
    Set<Batch> unmarked() {
        return Collections.unmodifiableSet(unmarked);
    }

    /** True if a client may have met this batch although the log does not have it as an exposed one. */
    boolean excuse(Batch batch) {
        return taken.contains(batch)
                || all.stream().anyMatch(loss -> batch.epoch() < loss.epoch && batch.base() < loss.deletedBelow);
    }

    /** True if the record of that offset and leader epoch was lost. */
    boolean took(long offset, int epoch) {
        return taken.stream().anyMatch(lost -> lost.epoch() == epoch && lost.base() <= offset && offset < lost.next());
    }

    /** True if the batch was lost that its producer had sent just before this one. */
    boolean tookPredecessorOf(Batch batch) {
        return taken.stream()
                .anyMatch(lost -> lost.producer() == batch.producer()
                        && lost.producerEpoch() == batch.producerEpoch()
                        && lost.lastSequence() + 1 == batch.firstSequence());
    }

    /** True if that leader epoch has not begun before the last loss. A log with a batch of it has no lost one. */
    boolean precede(int epoch) {
        return none() || last().epoch <= epoch;
    }

    /** True if this batch was written behind the last loss. */
    boolean precede(Batch batch) {
        return none() || (last().epoch <= batch.epoch() && last().from <= batch.base());
    }

    /** True if there was a loss at that time or later. */
    boolean since(long micros) {
        return !none() && last().atMicros >= micros;
    }

    /** Returns the offset below which no batch was lost at that time or later. */
    long keptSince(long micros) {
        return all.stream()
                .filter(loss -> loss.atMicros >= micros)
                .mapToLong(Loss::from)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private Loss last() {
        return all.getLast();
    }
}
