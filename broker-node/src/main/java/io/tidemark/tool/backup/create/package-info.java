/**
 * Makes backups. A {@link io.tidemark.tool.backup.create.BackupRun} leads through the steps, and the pure {@code
 * PartitionCopy} decides about each partition. All time, chance and I/O come through interfaces, so the simulation runs
 * the same code.
 */
package io.tidemark.tool.backup.create;
