/**
 * Runs the driver of each mirror, which copies topics, settings, ACLs, quotas and the offsets of groups. This package
 * gives it a thread, and connects it to the source and to the brokers of this cluster. Its decisions are in
 * {@link io.tidemark.broker.core.mirror.driver}.
 */
package io.tidemark.broker.mirror.driver;
