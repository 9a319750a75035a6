/**
 * Reads cold records from the store of the tier (H16 to H19). {@link io.tidemark.broker.partition.remote.RemoteLog} finds
 * the block of an offset or a timestamp, and {@link io.tidemark.broker.partition.remote.RemoteCache} loads it. No call
 * waits: it throws {@link io.tidemark.broker.partition.remote.NotLoaded}, and the partition repeats it later.
 */
package io.tidemark.broker.partition.remote;
