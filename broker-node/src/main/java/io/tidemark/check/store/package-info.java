/** Tries whether a directory or a bucket does all that backups and the cold tier assume of a store. */
package io.tidemark.check.store;
