/**
 * The programs of operators, which all start at {@link io.tidemark.tool.cli.CliMain}. They read a node's files, or reach a
 * cluster as a client does. No node runs them.
 */
package io.tidemark.tool;
