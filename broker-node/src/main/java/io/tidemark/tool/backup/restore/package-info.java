/**
 * Brings the topics of a backup into a running cluster (W9 to W11). {@link io.tidemark.tool.backup.restore.TopicBackup}
 * chooses the records, and {@link io.tidemark.tool.backup.restore.RestoreRun} fills hidden topics with them and names these.
 * Time, threads and the cluster are arguments, so the simulation runs the same code as the command.
 */
package io.tidemark.tool.backup.restore;
