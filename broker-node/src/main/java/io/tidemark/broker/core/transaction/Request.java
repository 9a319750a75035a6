package io.tidemark.broker.core.transaction;

import java.util.List;

/**
 * A request to a coordinator. A {@code connection} is the number of the client's connection to this broker; later
 * connections have higher numbers (T0.10).
 */
public sealed interface Request {
    /** The transactional id; empty in an {@link Inquire}. */
    String id();

    Producer producer();

    /** True if a partition leader asks. Questions about other transactions wait behind it on the same connection. */
    default boolean fromLeader() {
        return false;
    }

    /**
     * InitProducerId.
     *
     * @param producer {@link Producer#NONE} for a client that has just started
     * @param lowestId a transactional id with a lower producer id gets a new one (M21)
     * @param mayBeNew false if the broker has no room for a further producer (B44)
     */
    record Init(String id, Producer producer, int timeoutMs, long connection, long lowestId, boolean mayBeNew)
            implements Request {
        /** Keeps any producer id. */
        public Init(String id, Producer producer, int timeoutMs, long connection) {
            this(id, producer, timeoutMs, connection, 0, true);
        }
    }

    /** AddPartitionsToTxn or AddOffsetsToTxn of an old client. */
    record Add(String id, Producer producer, List<TransactionPartition> partitions, long connection)
            implements Request {}

    /** A leader adds partitions for a new client (T3.3). */
    record Register(String id, Producer producer, List<TransactionPartition> partitions) implements Request {
        @Override
        public boolean fromLeader() {
            return true;
        }
    }

    /** A leader asks whether an old client has added the partition (T2.10). */
    record Verify(String id, Producer producer, TransactionPartition partition) implements Request {
        @Override
        public boolean fromLeader() {
            return true;
        }
    }

    /** A leader asks whether a transaction that is open in its log will get a marker (T0.8). */
    record Inquire(Producer producer, TransactionPartition partition) implements Request {
        @Override
        public String id() {
            return "";
        }

        @Override
        public boolean fromLeader() {
            return true;
        }
    }

    /** EndTxn. */
    record End(String id, Producer producer, boolean commit, boolean newClient, long connection) implements Request {}
}
