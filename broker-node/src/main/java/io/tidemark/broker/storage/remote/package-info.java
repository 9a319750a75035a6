/**
 * The files of the cold tier (H3). An object holds batches and a {@code Footer}. A {@code Manifest} lists the newest
 * objects of a partition, and refers to {@code ManifestPage}s of older ones. No file ever changes.
 * docs/reference/tier-format.md describes the bytes. {@code PooledStore} reads and writes the files in the store.
 */
package io.tidemark.broker.storage.remote;
