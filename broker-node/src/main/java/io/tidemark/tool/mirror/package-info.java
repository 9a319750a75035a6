/**
 * The procedures behind {@code tidemark mirror}: switching, rewinding and rejoining. They are blocking clients of two
 * clusters, which they reach through {@link io.tidemark.tool.mirror.MirrorCluster}, so that the simulation runs them whole.
 * They store nothing themselves: after a kill, the same command continues from the mirror's phase in the metadata.
 */
package io.tidemark.tool.mirror;
