/** Holds the released names of the main classes of {@link io.tidemark.drill.run}. */
package io.tidemark.broker.drill.run;
