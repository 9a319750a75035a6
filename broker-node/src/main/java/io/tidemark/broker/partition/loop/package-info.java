/**
 * Event loops that drive the partitions of a broker. Each partition belongs to one loop, and only that loop touches it;
 * work that may block runs on other threads. This package depends neither on Netty, nor on Kafka's requests, nor on the
 * transport to the controllers, so the simulation runs the same code.
 */
package io.tidemark.broker.partition.loop;
