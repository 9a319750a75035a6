/**
 * The commands of {@code tidemark} that are written in Java; {@code CliMain} lists them. They reach a cluster only
 * through Kafka's protocol, so they also work on Kafka, except for the features that Kafka lacks.
 */
package io.tidemark.cli;
