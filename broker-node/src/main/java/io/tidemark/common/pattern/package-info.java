/** Bounds the regular expressions that clients and tools send to a broker. */
package io.tidemark.common.pattern;
