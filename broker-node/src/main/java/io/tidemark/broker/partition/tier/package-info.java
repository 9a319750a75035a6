/**
 * Carries out the leaders' work for the cold tier: uploads, commits, retention, sweeps and deletions. {@code Tier} is the
 * entry point. All classes run on its one executor, called home, and never block there. So they need no lock, and a store
 * that hangs delays no partition loop.
 */
package io.tidemark.broker.partition.tier;
