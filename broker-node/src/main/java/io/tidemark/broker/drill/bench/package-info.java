/** Holds the released names of the main classes of {@link io.tidemark.drill.bench}. */
package io.tidemark.broker.drill.bench;
