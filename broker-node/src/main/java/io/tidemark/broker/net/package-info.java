/**
 * Network layer of the broker: parses bytes into requests and encodes responses, on event loops that also run the
 * partitions, or on workers if a request could hold its loop. The records
 * of a request share the bytes of its {@link io.tidemark.broker.net.Frame}. Each connection is
 * flushed once per turn of its {@link io.tidemark.broker.net.LoopHost}, not at each write. Only this package and
 * {@code broker.net.peer} may use Netty, and {@link io.tidemark.broker.net.Call} does not expose it. This package does
 * not interpret requests.
 */
package io.tidemark.broker.net;
