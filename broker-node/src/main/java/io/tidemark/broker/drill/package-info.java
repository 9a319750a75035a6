/** Holds the released names of the main classes of {@link io.tidemark.drill}. */
package io.tidemark.broker.drill;
