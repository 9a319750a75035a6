/**
 * The decisions of a mirror's <i>driver</i>. The leaders of partitions copy the records, and the driver copies
 * everything else: topics, settings, ACLs, quotas and the offsets of groups (M5). One broker runs the drivers of all
 * mirrors. Each second a driver makes a <i>round</i>: it reads a snapshot of the source, compares it with this cluster,
 * and orders the changes.
 *
 * <p>A switch needs the source's last offsets of groups. So the mirror tool sends a <i>token</i>, a text of its choice,
 * which the driver reports back once it has committed the offsets of a snapshot that it began to read after the token
 * came (M24). The <i>fork</i> of a partition is its log end offset at the switch.
 *
 * <p>The package is pure. {@link io.tidemark.broker.core.mirror.driver.Driver} reaches both clusters and the clocks
 * through two interfaces, which a broker and the simulation implement.
 */
package io.tidemark.broker.core.mirror.driver;
