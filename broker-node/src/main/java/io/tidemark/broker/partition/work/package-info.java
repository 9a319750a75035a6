/**
 * Runs work in order on one thread, with pauses for work that may block. A partition has one such order; nothing here
 * knows logs, settings or clients.
 */
package io.tidemark.broker.partition.work;
