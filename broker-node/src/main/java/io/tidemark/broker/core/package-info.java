/**
 * The rules of replication and of transactions, as state machines without I/O, thread, clock, random number or logger.
 * No core uses another package of the broker.
 */
package io.tidemark.broker.core;
