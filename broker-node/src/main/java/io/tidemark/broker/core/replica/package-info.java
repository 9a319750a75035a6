/**
 * Replicates one partition, as a state machine without side effects: {@link io.tidemark.broker.core.replica.Replica}
 * takes an event and the time, and returns effects for the caller to carry out; a question is answered with a value.
 * RULES.md of this module lists the rules and their numbers. Nothing here does I/O, starts a thread, reads a clock,
 * draws a random number, logs, or uses Kafka's types.
 */
package io.tidemark.broker.core.replica;
