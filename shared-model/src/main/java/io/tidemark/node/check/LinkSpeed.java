package io.tidemark.node.check;

import io.tidemark.model.codec.Json;

/**
 * The speed with which a node receives bytes from another.
 *
 * @param rate bytes a second in the fastest transfer; the link can carry at least as many
 * @param problem the reason why nothing was measured; empty otherwise
 */
public record LinkSpeed(long rate, String problem) implements Json.Output {}
