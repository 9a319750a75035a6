/**
 * Takes cuts for backups. {@link io.tidemark.broker.coordinator.cut.CutDriver} asks all brokers, and each answers with
 * its {@link io.tidemark.broker.coordinator.cut.LocalCuts}. Both take their time from a partition loop, so that the
 * simulation can run them. The decisions are in {@link io.tidemark.broker.core.cut}.
 */
package io.tidemark.broker.coordinator.cut;
