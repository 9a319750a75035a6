/** The commands of {@code tidemark mirror}, and their calls to real clusters. */
package io.tidemark.tool.cli.mirror;
