/** The subcommands of {@code tidemark tier}. */
package io.tidemark.cli.tier;
