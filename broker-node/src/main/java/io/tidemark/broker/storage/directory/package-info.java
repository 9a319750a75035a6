/**
 * Keeps the data directory of a broker: finds, creates and removes logs, writes checkpoints, and knows how the last run
 * ended. FORMAT.md describes the files.
 */
package io.tidemark.broker.storage.directory;
