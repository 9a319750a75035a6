/** The commands of {@code tidemark loss}: they list and dismiss the notices of records that may be missing. */
package io.tidemark.tool.cli.loss;
