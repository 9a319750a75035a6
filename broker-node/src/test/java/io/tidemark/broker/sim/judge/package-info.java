/**
 * Judges a simulated cluster by what its clients sent and were answered, and by nothing else. The classes here know
 * only Kafka's protocol, so no state of a broker or a controller can excuse a loss. {@code JudgeTest} holds that.
 */
package io.tidemark.broker.sim.judge;
