/**
 * Fetches from the source of a mirror, which is Kafka 2.8 or later, or another Tidemark. {@link SourceFetchers} is the
 * entry point. Everything runs on a partition loop, takes its time from there, and reaches the network through
 * {@link SourceLinks}, so the simulation runs it whole.
 */
package io.tidemark.broker.net.mirror;
