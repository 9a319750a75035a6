/** Runs the coordinators of groups and of transactions. Each keeps its state in the partitions of an internal topic. */
package io.tidemark.broker.coordinator;
