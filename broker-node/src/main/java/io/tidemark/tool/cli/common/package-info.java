/**
 * The parts that commands of several subjects share: the connection to a cluster, lookups, output and failures. A
 * command usually extends {@code ClientCommand}. This package uses no subject.
 */
package io.tidemark.tool.cli.common;
