/**
 * Decides how a broker takes a {@link io.tidemark.model.Cut} for a backup (W4, W5). {@link
 * io.tidemark.broker.core.cut.Cutter} orders the steps, and {@link io.tidemark.broker.core.cut.CutVerdict} judges the
 * answers. Pure: no I/O, thread, clock, random number or logger.
 */
package io.tidemark.broker.core.cut;
