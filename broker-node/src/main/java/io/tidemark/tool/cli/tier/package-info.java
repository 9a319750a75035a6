/** The subcommands of {@code tidemark tier}. */
package io.tidemark.tool.cli.tier;
