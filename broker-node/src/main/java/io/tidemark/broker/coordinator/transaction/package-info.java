/**
 * Runs the transaction coordinators of this broker, and connects coordinators and partition leaders over the network.
 * The rules are in {@link io.tidemark.broker.core.transaction}; the classes here carry out their effects.
 *
 * <pre>
 *   Transactions &gt; LoopLinks &gt; LocalCoordinators &gt; CoordinatorHost &gt; MarkerSender &gt; PeerLane
 * </pre>
 *
 * Each class may use those to its right, and all share a {@code TransactionContext}.
 */
package io.tidemark.broker.coordinator.transaction;
