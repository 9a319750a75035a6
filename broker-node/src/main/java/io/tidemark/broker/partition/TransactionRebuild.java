package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.SegmentLog;

/** Pauses a partition while its log derives the transactions from the batches again (T3.17, G3.12). */
final class TransactionRebuild extends Work {
    private final OpenPartition partition;
    private final DamageWatch damage;
    private final boolean repaired;

    private TransactionRebuild(OpenPartition partition, DamageWatch damage, boolean repaired) {
        this.partition = partition;
        this.damage = damage;
        this.repaired = repaired;
    }

    /** Rebuilds the transactions if they were derived without the damaged batches. */
    static void afterRepair(OpenPartition partition, DamageWatch damage) {
        partition.work().add(new TransactionRebuild(partition, damage, true));
    }

    /** Rebuilds the transactions if a search has missed some in the index. */
    static void ifIndexLacksAny(OpenPartition partition, DamageWatch damage) {
        partition.work().add(new TransactionRebuild(partition, damage, false));
    }

    @Override
    public boolean afterWrite() {
        return true;
    }

    @Override
    public ReplicaEvent run() {
        SegmentLog log = partition.log();
        if (log.lacksAborted()) {
            OpenPartition.LOG.warn(
                    "[{}] the index has lost aborted transactions: the partition pauses to read its segments again",
                    partition.name());
        } else if (!repaired || !log.transactions().hasDoubts(log.localStartOffset())) {
            return null;
        }
        partition.work().pause(log::rebuildTransactions, () -> {
            damage.tell();
            return new ReplicaEvent.TransactionsRebuilt();
        });
        return null;
    }
}
