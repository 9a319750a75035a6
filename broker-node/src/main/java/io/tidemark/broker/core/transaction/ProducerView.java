package io.tidemark.broker.core.transaction;

/**
 * The facts about one producer id in the log of a partition, staged batches included.
 *
 * @param epoch of its last batch or marker; {@link Producer#NO_EPOCH} if the log does not know the producer
 * @param open true if it has an open transaction, which then has this epoch
 * @param coordinatorEpoch of its last marker; -1 if it has none
 */
public record ProducerView(short epoch, boolean open, int coordinatorEpoch) {
    boolean known() {
        return epoch != Producer.NO_EPOCH;
    }
}
