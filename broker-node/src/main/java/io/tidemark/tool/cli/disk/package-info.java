/**
 * The subcommands of {@code tidemark disk}, which show and change the log directories of a running broker.
 */
package io.tidemark.tool.cli.disk;
