/** Reports the state of the cold tier: for {@code tidemark tier status}, {@code health}, {@code why} and the metrics. */
package io.tidemark.broker.health.tier;
