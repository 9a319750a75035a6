/**
 * Tries every order of the events of a few transactions over two partitions, within bounds on the faults. The
 * coordinators and participants are the real state machines; logs, network and clients are a model. See
 * docs/internals/exploration.md.
 */
package io.tidemark.broker.explore.transactions;
