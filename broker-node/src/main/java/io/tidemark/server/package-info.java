/**
 * The process of a node: its main classes, and the only place where the parts of a broker, the console and a controller are
 * created, connected and closed. {@link io.tidemark.server.Broker} lists the parts. Each part keeps its decisions in its own
 * package.
 */
package io.tidemark.server;
