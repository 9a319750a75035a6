/** Compares the records of a copy with those of its source (M32). */
package io.tidemark.tool.mirror.verify;
