/** The web console that every broker serves for the whole cluster. Only {@code broker.app} knows it. */
package io.tidemark.console;
