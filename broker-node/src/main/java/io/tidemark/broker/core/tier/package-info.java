/**
 * Decides what the leader of a tiered partition uploads and deletes, without I/O. {@code LeaderView} computes the
 * offsets, {@code TierSchedule} chooses the next step, and {@code StoreListing} compares the store with the metadata.
 * RULES-TIER.md has the rules.
 *
 * <p>The <i>pointer</i> of a partition is its entry in the metadata ({@link io.tidemark.model.metadata.TierPointer}).
 * It names the current manifest, and so says which files of the store count. It also has three offsets: the store has
 * the records from the <i>remote start</i> to the <i>remote end</i>, and replicas may delete their segments below the
 * <i>local start</i>. A leader changes the store in a <i>round</i>: it writes new files, and then has the controllers
 * <i>commit</i> the next pointer (H4, H6).
 *
 * <p>A file is <i>dead</i> if the pointer does not lead to it, and no later one can. A <i>sweep</i> lists the files of
 * a partition, deletes the dead ones, and reports those that are missing (H12).
 */
package io.tidemark.broker.core.tier;
