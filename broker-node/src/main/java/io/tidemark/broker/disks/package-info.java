/**
 * Keeps the data directories of a broker and the metadata about them in step: failures, returns and moves (D5 to D11).
 * {@link io.tidemark.broker.disks.DiskKeeper} is the entry. Nothing here blocks or owns a thread, so the simulation runs it.
 */
package io.tidemark.broker.disks;
