package io.tidemark.broker.core.transaction;

/** The states of a transactional id. The ordinal is the number in the record (T2.20). */
public enum TransactionState {
    EMPTY("Empty"),
    ONGOING("Ongoing"),
    PREPARE_COMMIT("PrepareCommit"),
    PREPARE_ABORT("PrepareAbort"),
    COMPLETE_COMMIT("CompleteCommit"),
    COMPLETE_ABORT("CompleteAbort");

    private final String kafkaName;

    TransactionState(String kafkaName) {
        this.kafkaName = kafkaName;
    }

    /** The name in DescribeTransactions and ListTransactions. */
    public String kafkaName() {
        return kafkaName;
    }

    /** True if the outcome is decided and some partitions may still lack their markers. */
    public boolean ending() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    /** True if no transaction is open or ending. */
    public boolean idle() {
        return this != ONGOING && !ending();
    }

    /** True if the last transaction has an outcome, and no other one has begun. */
    boolean decided() {
        return this != EMPTY && this != ONGOING;
    }

    boolean commits() {
        return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
    }
}
