/** Counts what the loops of a broker transfer, for the metrics, and limits throttled replication. */
package io.tidemark.broker.partition.traffic;
