/**
 * Runs the authorizer of a broker, a plug-in of Kafka's interface, and answers what the client of a request may do
 * (U3.1-U3.3). The rights that each API needs are in {@code io.tidemark.broker.api}.
 */
package io.tidemark.broker.security.access;
