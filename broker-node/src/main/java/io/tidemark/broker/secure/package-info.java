/** Holds the released name of the main class of {@link io.tidemark.tools.secure}. */
package io.tidemark.broker.secure;
