package io.tidemark.broker.core.transaction;

import io.tidemark.model.PartitionId;

/** A partition of a transaction. The id tells it from that of a later topic with the same name (T0.14). */
public record TransactionPartition(String topic, PartitionId id) {
    /** A deletion and a restore change the name during a transaction, so only the id counts. */
    @Override
    public boolean equals(Object other) {
        return other instanceof TransactionPartition that && id.equals(that.id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return topic + "-" + id.partition();
    }
}
