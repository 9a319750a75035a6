package io.tidemark.broker.storage.io;

/**
 * The position of one batch in its segment. {@code maxTimestampBefore} is the largest record timestamp (ms, -1 if none)
 * of all earlier batches of the segment, so searches by offset and by time both find the region to scan between two
 * entries.
 */
public record IndexEntry(long offset, int position, long maxTimestampBefore) {}
