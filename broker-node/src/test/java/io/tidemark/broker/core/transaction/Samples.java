package io.tidemark.broker.core.transaction;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.List;

/** Provides the values and requests that the tests of this package share. */
final class Samples {
    static final String ID = "orders";
    static final long PID = 7;
    static final int TIMEOUT_MS = 60_000;
    static final TransactionPartition A = new TransactionPartition("a", new PartitionId(new TopicId(1, 1), 0));
    static final TransactionPartition B = new TransactionPartition("b", new PartitionId(new TopicId(2, 2), 0));

    static final boolean COMMIT = true;
    static final boolean ABORT = false;
    static final boolean NEW = true;
    static final boolean OLD = false;

    private static final long CONNECTION = 1;

    private Samples() {}

    /** Returns {@link #PID} with this epoch. */
    static Producer epoch(int epoch) {
        return new Producer(PID, (short) epoch);
    }

    /** Returns the state of an id without a transaction. */
    static Transaction stored(Producer producer) {
        return Transaction.empty(producer, Producer.NONE, TIMEOUT_MS, DrivenCoordinator.WALL_AT_START_MS);
    }

    static Request init(Producer named) {
        return new Request.Init(ID, named, TIMEOUT_MS, CONNECTION);
    }

    static Request add(Producer producer, TransactionPartition... partitions) {
        return new Request.Add(ID, producer, List.of(partitions), CONNECTION);
    }

    static Request register(Producer producer, TransactionPartition... partitions) {
        return new Request.Register(ID, producer, List.of(partitions));
    }

    /** Returns the request that adds partitions for this kind of client. */
    static Request add(boolean newClient, Producer producer, TransactionPartition... partitions) {
        return newClient ? register(producer, partitions) : add(producer, partitions);
    }

    static Request verify(Producer producer, TransactionPartition partition) {
        return new Request.Verify(ID, producer, partition);
    }

    static Request inquire(Producer producer, TransactionPartition partition) {
        return new Request.Inquire(producer, partition);
    }

    static Request end(boolean newClient, Producer producer, boolean commit) {
        return new Request.End(ID, producer, commit, newClient, CONNECTION);
    }
}
