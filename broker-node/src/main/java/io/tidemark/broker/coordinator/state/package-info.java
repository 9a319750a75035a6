/**
 * Reads and writes the log in which a coordinator keeps its state, whatever the topic. All coordinators load through
 * {@code StateReader}. {@code HostedCoordinator} runs those that come from Kafka's libraries.
 */
package io.tidemark.broker.coordinator.state;
