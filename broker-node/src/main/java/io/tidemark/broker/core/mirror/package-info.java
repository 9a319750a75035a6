/**
 * The rules by which a leader copies one partition from another cluster; {@code MirrorCopy} is the entry point. Like every
 * core, this package has no I/O, thread, clock or logger.
 */
package io.tidemark.broker.core.mirror;
