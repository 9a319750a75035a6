/**
 * Keeps records on disk. {@code directory} holds the logs of a broker, and {@code log} is one of them. The logs share
 * their syncs in a {@code journal}. All three reach files through the interfaces in {@code io}, which {@code disk} implements. {@code compaction} and {@code scrub} work on
 * sealed segments.
 */
package io.tidemark.broker.storage;
