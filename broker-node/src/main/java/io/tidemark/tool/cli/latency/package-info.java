/** The command {@code tidemark latency}. */
package io.tidemark.tool.cli.latency;
