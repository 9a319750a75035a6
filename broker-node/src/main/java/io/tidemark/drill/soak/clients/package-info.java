/**
 * Runs the clients of a soak. Each is an ordinary client of Kafka that lives for some seconds, and is then replaced by a
 * new one with another client id. The classes of {@code drill.soak} check what they get.
 */
package io.tidemark.drill.soak.clients;
