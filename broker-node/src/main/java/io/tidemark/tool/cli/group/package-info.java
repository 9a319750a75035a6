/**
 * The subcommands of {@code tidemark group}, which show groups and their lag, reset offsets and delete groups.
 */
package io.tidemark.tool.cli.group;
