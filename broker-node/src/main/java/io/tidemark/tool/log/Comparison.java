package io.tidemark.tool.log;

import java.util.Map;

/**
 * The result of comparing the replicas of a partition from the offset {@code from} on.
 *
 * @param difference the first difference in words; null if the replicas agree
 * @param digests a digest for each broker
 */
record Comparison(long from, String difference, Map<String, Object> digests) {}
