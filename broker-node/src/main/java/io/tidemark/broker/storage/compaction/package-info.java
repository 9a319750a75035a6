/**
 * Compacts logs: decides which log is due, finds the last record of each key, and writes segments without the others.
 * The rules are G1 in RULES.md. The package reads and writes files through {@code broker.storage.log} alone, and knows
 * no replica, loop or thread: its caller runs it in slices.
 */
package io.tidemark.broker.storage.compaction;
