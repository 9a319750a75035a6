/**
 * The rules of replication, transactions and share groups, as state machines without I/O, thread, clock, random number
 * or logger. No core uses another package of the broker.
 */
package io.tidemark.broker.core;
