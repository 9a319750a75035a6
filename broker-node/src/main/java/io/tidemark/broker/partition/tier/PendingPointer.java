package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.Map;

/**
 * A pointer whose files are all in the store, and that waits for its commit.
 *
 * @param dropped the sizes by path of the files that the commit makes dead
 * @param oldest the first objects of its manifest
 */
record PendingPointer(TierPointer pointer, Map<String, Long> dropped, List<RetentionUnit> oldest) {}
