/** Holds the released name of the main class of {@link io.tidemark.tools.log}. */
package io.tidemark.broker.inspect;
