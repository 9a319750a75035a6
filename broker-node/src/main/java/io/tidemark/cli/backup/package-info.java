/** The commands of {@code tidemark backup}. They parse and print; {@code io.tidemark.backup} does the work. */
package io.tidemark.cli.backup;
