/**
 * The rules of transactions, as two pure state machines: no I/O, thread, clock, random number or logger.
 *
 * <ul>
 *   <li>{@link io.tidemark.broker.core.transaction.Coordinator} decides the outcome of the transactions of one
 *       partition of {@code __transaction_state}, and sends their markers.
 *   <li>{@link io.tidemark.broker.core.transaction.Participant} runs at the leader of a partition with transactional
 *       records. It admits only batches that the coordinator knows of, and lets each marker end only its own
 *       transaction.
 * </ul>
 *
 * <p>An <i>old client</i> adds partitions itself and uses one producer epoch for many transactions. A <i>new client</i>
 * (KIP-890) leaves that to the partition leaders and has a new epoch for each transaction.
 */
package io.tidemark.broker.core.transaction;
