/**
 * Lets the logs of one data directory share their syncs. A {@link io.tidemark.broker.storage.journal.Journal} writes the new
 * batches of all logs into one frame, and syncs that once. The logs still write their segments, and sync them later, which
 * frees the journal's files. After a crash, {@link io.tidemark.broker.storage.journal.JournalContent} has what the segments
 * may lack.
 *
 * <p>The journal is only a cheaper way to sync: a log that it cannot serve syncs its own segment. RULES-JOURNAL.md has the rules,
 * and FORMAT.md the files.
 */
package io.tidemark.broker.storage.journal;
