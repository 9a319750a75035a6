/**
 * The broker process: the main classes, and the only place where the parts of a broker are created, connected and
 * closed. {@link io.tidemark.broker.app.Broker} lists the parts. No other package may use this one. Each part keeps its
 * decisions in its own package.
 */
package io.tidemark.broker.app;
