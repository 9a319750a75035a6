/**
 * Chooses what {@code .ci/run} tests. That script compiles this package before the build, so its classes use nothing
 * but the JDK and each other.
 */
package io.tidemark.ci.plan;
