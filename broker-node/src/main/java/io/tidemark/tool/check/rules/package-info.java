/** Judges the facts about a cluster and its machines. The rules are pure functions from a {@code Survey} to findings. */
package io.tidemark.tool.check.rules;
