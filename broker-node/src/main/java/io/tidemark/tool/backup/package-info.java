/**
 * The backup tool, which is a client of the cluster. {@code format} reads and writes the files, {@code create} and
 * {@code restore} move batches through {@code io.tidemark.common.client}, and {@code upkeep} locks, prunes and verifies a
 * store.
 */
package io.tidemark.tool.backup;
