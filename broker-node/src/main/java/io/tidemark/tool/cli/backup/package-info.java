/** The commands of {@code tidemark backup}. They parse and print; {@code io.tidemark.tool.backup} does the work. */
package io.tidemark.tool.cli.backup;
