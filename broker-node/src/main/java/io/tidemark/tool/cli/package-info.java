/**
 * The commands of {@code tidemark} that are written in Java; {@code CliMain} lists them. They reach a cluster only
 * through Kafka's protocol, so they also work on Kafka, except for the features that Kafka lacks. Only the package
 * {@code check} asks the controllers and the health ports.
 *
 * <p>This package holds only the main classes. Each subject has a package below it, and shares code with other subjects
 * only through {@code common}.
 */
package io.tidemark.tool.cli;
