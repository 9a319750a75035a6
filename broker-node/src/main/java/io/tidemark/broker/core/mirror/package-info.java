/**
 * Decides how the leader of a mirrored partition copies it from another cluster, the <i>source</i>. {@code MirrorCopy}
 * is the entry point. The package is pure: it has no I/O, thread, clock or logger. RULES-MIRRORS.md has its rules.
 *
 * <p>A <i>gap</i> is a range of offsets without records, as compaction leaves it at the source. The copy covers a gap
 * with <i>fillers</i>, which are empty batches (M12). A compacted copy is <i>late</i> if it last had all records of the
 * source more than {@code delete.retention.ms} ago. A gap may then hide a tombstone or a marker that the copy has never
 * seen (M20).
 */
package io.tidemark.broker.core.mirror;
