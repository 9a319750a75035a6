/** Looks after a store of backups without a cluster: the lock of its one writer, pruning and verifying (W8). */
package io.tidemark.tool.backup.upkeep;
