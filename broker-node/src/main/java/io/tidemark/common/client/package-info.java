/**
 * The parts that tools share as clients of a cluster. Backups, mirrors, commands and {@code tools} use this package,
 * and it uses none of them.
 *
 * <ul>
 *   <li>{@link io.tidemark.common.client.Brokers} and {@link io.tidemark.common.client.Leaders} send the requests that Kafka's admin
 *       client lacks.
 *   <li>{@link io.tidemark.common.client.GroupOffsets} reads and writes the offsets of groups that the caller names, and the
 *       package {@code groups} reads those of a whole cluster.
 *   <li>{@link io.tidemark.common.client.Retry} repeats a call until it succeeds or its time is over.
 *   <li>{@link io.tidemark.common.client.Environment} supplies clock, random numbers and threads, so that the simulation can
 *       run a tool.
 * </ul>
 */
package io.tidemark.common.client;
