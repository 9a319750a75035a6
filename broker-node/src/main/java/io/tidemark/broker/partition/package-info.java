/**
 * Runs the partitions of a broker. Each partition has a {@link io.tidemark.broker.core.replica.Replica}, which decides,
 * and a log. Requests, fetch answers and metadata become events for the replica; the effects that it returns are
 * applied to the log or sent to clients, and may lead to the next event.
 * {@link io.tidemark.broker.partition.PartitionHost} shows how this fits together and is the entry point for the rest
 * of the broker.
 */
package io.tidemark.broker.partition;
