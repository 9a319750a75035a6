/**
 * The commands of {@code tidemark} that are not scripts: topics, records, groups and certificates. They reach a cluster
 * only with Kafka's clients, so they also work on Kafka.
 */
package io.tidemark.cli;
