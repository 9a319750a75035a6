/**
 * Runs scenario files: real replicas, logs and controller decisions, while a script controls the network, the disks,
 * the quorum and the clock. docs/internals/scenarios.md lists the verbs.
 */
package io.tidemark.broker.scenario;
