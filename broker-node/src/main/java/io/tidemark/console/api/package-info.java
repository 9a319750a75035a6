/** The paths of {@code /api/v1/}. Their JSON is that of the records in this package. */
package io.tidemark.console.api;
