/**
 * Decides which member of a share group gets which record of one partition (Q4). Pure: no I/O, thread, clock or logger.
 * Start with {@code ShareLeader}.
 */
package io.tidemark.broker.core.share;
