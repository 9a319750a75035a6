/**
 * Logins with SASL, for both ends of a connection, and the principals of clients. Kafka's own authenticators do the
 * work on frames in memory (U2.1); only {@link io.tidemark.broker.security.login.Logins} creates them. Nothing here
 * knows a socket or an event loop.
 */
package io.tidemark.broker.security.login;
