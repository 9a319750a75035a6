/**
 * The part of {@code tidemark cluster check} and {@code tidemark cluster bundle} that runs inside a node. It measures the
 * node's machine and collects its evidence, and judges nothing: the commands do that.
 */
package io.tidemark.node.check;
