package io.tidemark.config;

import java.util.OptionalInt;

/**
 * The configuration of transactions. Times are in milliseconds.
 *
 * @param version {@code transaction.version}: the level of the protocol that brokers announce to clients
 * @param maxTimeoutMs the longest timeout that a producer may ask for
 * @param idExpirationMs an unused transactional id is forgotten after this time
 * @param idExpirationCheckMs time between two searches for such ids
 * @param retryMs a leader's first pause before it asks a coordinator again; doubles up to {@code maxRetryMs}
 */
public record TransactionConfig(
        int version,
        int maxTimeoutMs,
        int idExpirationMs,
        int idExpirationCheckMs,
        int retryMs,
        int maxRetryMs,
        StateLog log) {
    private static final String REPLICAS = "transaction.state.log.replication.factor";
    private static final String MIN_ISR = "transaction.state.log.min.isr";

    /**
     * The topic {@code __transaction_state}.
     *
     * @param replicationFactor empty if the file has none
     */
    public record StateLog(
            int partitions,
            OptionalInt replicationFactor,
            int minIsr,
            boolean minIsrIsSet,
            int segmentBytes,
            int loadBytes) {}

    static TransactionConfig read(ConfigReader reader) {
        if (!reader.flag("transaction.partition.verification.enable")) {
            reader.problem("transaction.partition.verification.enable: without the verification, a late batch could"
                    + " open a transaction that never ends: remove the key");
        }
        if (reader.flag("transaction.two.phase.commit.enable")) {
            reader.problem("transaction.two.phase.commit.enable: there is no two-phase commit, which Kafka 4.4 does not"
                    + " offer to clients either: remove the key");
        }
        return new TransactionConfig(
                reader.integer("transaction.version"),
                reader.integer("transaction.max.timeout.ms"),
                reader.integer("transactional.id.expiration.ms"),
                reader.integer("transaction.remove.expired.transaction.cleanup.interval.ms"),
                reader.integer("add.partitions.to.txn.retry.backoff.ms"),
                reader.integer("add.partitions.to.txn.retry.backoff.max.ms"),
                new StateLog(
                        reader.integer("transaction.state.log.num.partitions"),
                        reader.has(REPLICAS) ? OptionalInt.of(reader.integer(REPLICAS)) : OptionalInt.empty(),
                        reader.integer(MIN_ISR),
                        reader.has(MIN_ISR),
                        reader.integer("transaction.state.log.segment.bytes"),
                        reader.integer("transaction.state.log.load.buffer.size")));
    }
}
