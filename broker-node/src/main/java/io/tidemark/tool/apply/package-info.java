/**
 * Reads files that define topics, users and settings, and plans the changes that make a cluster match them. Only
 * {@link io.tidemark.tool.apply.DefinitionFiles} and {@link io.tidemark.tool.apply.Passwords} do I/O; the commands in
 * {@code tool.cli.apply} read the cluster and carry out the plan.
 */
package io.tidemark.tool.apply;
