/**
 * Gives a JUnit test a cluster and faults: see {@link io.tidemark.junit.Tidemark}. These classes run in the JVM of an
 * application's tests, so they use only the JDK and JUnit.
 */
package io.tidemark.junit;
