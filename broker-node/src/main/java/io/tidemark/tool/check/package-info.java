/**
 * The work of {@code tidemark cluster check}, {@code tidemark store check} and {@code tidemark cluster bundle}. This package has
 * their findings. {@code survey} asks the nodes, {@code rules} judges the answers, {@code store} tries a store, and {@code bundle}
 * writes the archive of an incident.
 */
package io.tidemark.tool.check;
