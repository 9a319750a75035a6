/** The web console that every broker serves for the whole cluster. Only the package {@code server} knows it. */
package io.tidemark.console;
