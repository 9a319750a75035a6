/**
 * The handlers of the console's API below {@code /api/v1/}, which {@code Routes} lists. They run on the console's
 * worker threads, and may block. The records that they return become the JSON, so component names are part of the API.
 */
package io.tidemark.console.api;
