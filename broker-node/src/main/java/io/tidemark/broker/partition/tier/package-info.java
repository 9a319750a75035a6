/**
 * Carries out the leaders' work for the cold tier: uploads, commits, retention, sweeps and deletions. {@code Tier} is
 * the entry point, and {@link io.tidemark.broker.core.tier} has the decisions and defines pointer, round and sweep. All
 * classes run on one executor, called <i>home</i>, and never block there. So they need no lock, and a store that hangs
 * delays no partition loop.
 *
 * <p>A <i>look</i> reads the state of a leader's log on its partition loop. A <i>turn</i> is the permission to call the
 * store, which only a limited number of partitions have at a time.
 */
package io.tidemark.broker.partition.tier;
