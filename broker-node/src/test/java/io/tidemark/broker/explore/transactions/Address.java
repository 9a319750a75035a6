package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;

/**
 * Names a node.
 *
 * @param role 0 or 1 for the leader of that partition, {@link #COORDINATOR}, {@link #CLIENT} or {@link #CUTTER}
 * @param epoch the leader epoch, the incarnation of a client, or the number of a cut
 */
record Address(int role, int epoch) {
    static final int PARTITIONS = 2;
    static final int COORDINATOR = 2;
    static final int CLIENT = 3;
    static final int CUTTER = 4;

    private static final TopicId TOPIC = new TopicId(1, 1);

    static TransactionPartition partition(int number) {
        return new TransactionPartition("t", new PartitionId(TOPIC, number));
    }

    @Override
    public String toString() {
        if (role == CUTTER) {
            return "cut #" + epoch;
        }
        return (role == CLIENT ? "client" : role == COORDINATOR ? "coordinator" : "leader of t-" + role) + " #" + epoch;
    }
}
