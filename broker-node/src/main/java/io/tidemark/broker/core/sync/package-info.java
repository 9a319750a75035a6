/**
 * Decides when the logs of a disk are synced in the background (G2.9). Pure: no I/O, thread, clock, random number or
 * logger.
 */
package io.tidemark.broker.core.sync;
