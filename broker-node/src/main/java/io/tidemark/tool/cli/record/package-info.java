/**
 * {@code tidemark produce} and {@code tidemark consume}, which write and read records as lines of text or JSON.
 */
package io.tidemark.tool.cli.record;
