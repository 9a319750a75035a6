/** Searches the records of a topic within bounds of time and memory. */
package io.tidemark.console.records;
