/** Runs the clusters of {@link io.tidemark.junit.Tidemark} in a child JVM of the tests. */
package io.tidemark.junit.server;
