/**
 * Counts what the loops of a broker transfer, limits throttled replication, and encodes what replicas add to a Fetch.
 */
package io.tidemark.broker.partition.traffic;
