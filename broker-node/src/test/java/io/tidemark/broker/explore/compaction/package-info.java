/**
 * Searches all states of a few replicas of a compacted partition with one key and one producer, with the real rules of
 * {@link io.tidemark.model.Settlement} (G1.36).
 */
package io.tidemark.broker.explore.compaction;
