/**
 * Reads and writes the files of backups, as docs/reference/backup-format.md describes them. {@link
 * io.tidemark.tool.backup.format.Backups} is the way in. Every later release must read these files, so no name of a stored
 * record's component may change.
 */
package io.tidemark.tool.backup.format;
