/**
 * Finds and repairs damage in sealed segments (G3). The {@link io.tidemark.broker.storage.scrub.Scrubber} reads all of
 * them regularly. A {@link io.tidemark.broker.storage.scrub.SegmentRepair} writes a damaged one anew. The replica
 * decides where the missing batches come from.
 */
package io.tidemark.broker.storage.scrub;
