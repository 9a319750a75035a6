/** The command {@code tidemark latency}. */
package io.tidemark.cli.latency;
