package io.tidemark.broker.storage.log;

import java.util.ArrayList;
import java.util.List;

/**
 * What the broker remembers of one producer id: its epoch, its newest batches of that epoch (at most five, oldest
 * first), the largest timestamp of its last batch (ms), the start offset of its open transaction (-1 if none), and the
 * coordinator epoch of its last marker (-1 if none). Immutable.
 *
 * @param silence null until a search for silent producers has met the last batch. Only this replica knows it, and no
 *     snapshot stores it
 */
public record ProducerState(
        short epoch,
        List<Batch> batches,
        long lastTimestamp,
        long openTransactionStart,
        int coordinatorEpoch,
        Silence silence) {
    /** The number of batches remembered for each producer (R5.30). */
    static final int WINDOW = 5;

    static final ProducerState UNKNOWN = new ProducerState((short) -1, List.of(), -1, -1, -1);

    public ProducerState {
        batches = List.copyOf(batches);
    }

    ProducerState(
            short epoch, List<Batch> batches, long lastTimestamp, long openTransactionStart, int coordinatorEpoch) {
        this(epoch, batches, lastTimestamp, openTransactionStart, coordinatorEpoch, null);
    }

    /**
     * The time of the first search that has met a producer's last batch (R5.35).
     *
     * @param witnessed false if the log has loaded or copied that batch, so that it may be much older
     */
    public record Silence(long sinceMs, boolean witnessed) {}

    /** One remembered batch. */
    public record Batch(int firstSequence, int lastSequence, long firstOffset, long lastOffset, long timestamp) {}

    /** The last sequence number of this epoch, or -1 if it has written no data. */
    public int lastSequence() {
        return batches.isEmpty() ? -1 : batches.getLast().lastSequence();
    }

    /** True if the newest data batch is known, and ends below that offset. */
    boolean endsBelow(long offset) {
        return !batches.isEmpty() && batches.getLast().lastOffset() < offset;
    }

    /** Returns this state without the batches below that offset; null if it has only such batches. */
    ProducerState since(long offset) {
        if (batches.isEmpty() || batches.get(0).lastOffset() >= offset) {
            return this;
        }
        List<Batch> later =
                batches.stream().filter(batch -> batch.lastOffset() >= offset).toList();
        return later.isEmpty()
                ? null
                : new ProducerState(epoch, later, lastTimestamp, openTransactionStart, coordinatorEpoch);
    }

    ProducerState withoutTransaction() {
        return new ProducerState(epoch, batches, lastTimestamp, -1, coordinatorEpoch, silence);
    }

    ProducerState with(Silence changed) {
        return new ProducerState(epoch, batches, lastTimestamp, openTransactionStart, coordinatorEpoch, changed);
    }

    /**
     * Returns the state after {@code header} was appended. Accepts every batch (R5.34).
     *
     * @param marker of that batch; null if it has none
     */
    ProducerState after(BatchHeader header, EndMarker marker) {
        boolean newEpoch = header.producerEpoch() != epoch;
        List<Batch> kept = newEpoch ? List.of() : batches;
        if (header.isControl()) {
            long open = marker == null ? openTransactionStart : -1;
            int coordinator = marker == null ? coordinatorEpoch : marker.coordinatorEpoch();
            return new ProducerState(header.producerEpoch(), kept, header.maxTimestamp(), open, coordinator);
        }
        List<Batch> next = new ArrayList<>(WINDOW);
        next.addAll(kept.size() == WINDOW ? kept.subList(1, WINDOW) : kept);
        next.add(new Batch(
                header.baseSequence(),
                header.lastSequence(),
                header.baseOffset(),
                header.lastOffset(),
                header.maxTimestamp()));
        long open = header.isTransactional() && openTransactionStart < 0 ? header.baseOffset() : openTransactionStart;
        return new ProducerState(header.producerEpoch(), next, header.maxTimestamp(), open, coordinatorEpoch);
    }
}
