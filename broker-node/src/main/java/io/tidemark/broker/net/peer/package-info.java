/**
 * Sends requests to other brokers: fetches from leaders, in Kafka's own protocol, over one connection for each pair of
 * leader and partition loop. The answers go to {@code broker.partition}; no rule about them belongs here.
 */
package io.tidemark.broker.net.peer;
