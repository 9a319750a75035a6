package io.tidemark.config;

import static io.tidemark.config.KeyRow.flag;
import static io.tidemark.config.KeyRow.integer;
import static io.tidemark.config.KeyRow.small;

import java.util.List;

/** The rows of {@link Keys} for transactions. All but {@code transaction.version} are Kafka's, with its defaults. */
final class TransactionKeys {
    private static final int MAX_INT = Integer.MAX_VALUE;

    private TransactionKeys() {}

    static List<KeyRow> rows() {
        return List.of(
                integer("transaction.version", 2, 0, 2)
                        .says("The level of the transaction protocol that clients are told; at 2, Java clients get a"
                                + " new producer epoch for each transaction."),
                integer("transaction.max.timeout.ms", 900_000, 1, MAX_INT)
                        .says("The longest transaction.timeout.ms that a producer may ask for."),
                integer("transactional.id.expiration.ms", 604_800_000, 1, MAX_INT)
                        .says("Milliseconds after which an unused transactional id is forgotten."),
                integer("transaction.remove.expired.transaction.cleanup.interval.ms", 3_600_000, 1, MAX_INT)
                        .says("Milliseconds between two searches for transactional ids to forget."),
                integer("add.partitions.to.txn.retry.backoff.ms", 20, 1, MAX_INT)
                        .says("Milliseconds before a leader asks a busy or absent transaction coordinator again."),
                integer("add.partitions.to.txn.retry.backoff.max.ms", 100, 0, MAX_INT)
                        .says("Milliseconds up to which that pause doubles."),
                flag("transaction.partition.verification.enable", true)
                        .says("Leaders check each transaction with its coordinator; false is refused."),
                flag("transaction.two.phase.commit.enable", false).says("Two-phase commit; true is refused."),
                integer("transaction.state.log.num.partitions", 50, 1, MAX_INT)
                        .says("Partitions of __transaction_state, when it is created."),
                small("transaction.state.log.replication.factor", 3, 1)
                        .says(
                                "Replicas of __transaction_state, which waits for this many brokers; if unset, it begins with fewer and grows."),
                integer("transaction.state.log.min.isr", 2, 1, MAX_INT)
                        .says("The min.insync.replicas of __transaction_state, when it is created."),
                integer("transaction.state.log.segment.bytes", 104_857_600, 1, MAX_INT)
                        .says("The segment.bytes of __transaction_state, when it is created."),
                integer("transaction.state.log.load.buffer.size", 5_242_880, 1, MAX_INT)
                        .says("Bytes that a transaction coordinator reads at a time while it loads its state."));
    }
}
