/**
 * Benchmarks clusters that speak Kafka's protocol. All clusters do the same work and are measured from outside, at
 * their clients and processes. No benchmark may use a feature that only Tidemark has.
 */
package io.tidemark.drill.bench;
