/**
 * Decides how a broker takes a <i>cut</i> for a backup: one moment of the whole cluster, with the high watermark of
 * each partition and the offsets of all groups ({@link io.tidemark.model.Cut}; W4, W5). Meanwhile the transaction
 * coordinators let new commits wait, so that the cut divides no transaction. That wait is the <i>hold</i>.
 *
 * <p>{@link io.tidemark.broker.core.cut.Cutter} orders the steps, and {@link io.tidemark.broker.core.cut.CutVerdict}
 * judges the answers. The package is pure: it has no I/O, thread, clock, random number or logger.
 */
package io.tidemark.broker.core.cut;
