/** The commands {@code tidemark cluster check}, {@code tidemark cluster bundle} and {@code tidemark store check}. */
package io.tidemark.tool.cli.check;
