/**
 * Stores the log of one partition on disk, recovers it at start and applies retention. FORMAT.md describes the files.
 * Logs reach files only through {@link io.tidemark.broker.storage.io.Disk} and the index only through
 * {@link io.tidemark.broker.storage.io.OffsetIndex}.
 *
 * <p>A log has one writer and no locks. Most of its methods are called on the partition loop only and wait for a read
 * or write of the page cache at most. Methods marked "Blocking" may sync, create, delete or query the index: the owner
 * pauses the partition and calls them on another thread.
 *
 * <p>A <i>base</i> ({@link io.tidemark.broker.storage.log.LogBase}) is the state of a log at one offset: its producers
 * and its leader epochs. With it a replica continues at that offset without the earlier batches, which only the cold
 * tier has. A tiered log keeps the base of its first segment in the file {@code remote-base} (H9).
 */
package io.tidemark.broker.storage.log;
