package io.tidemark.broker.partition.traffic;

/**
 * What one loop has fetched from one leader since it began to follow it.
 *
 * @param host and {@code port} of the leader's listener; "" and -1 while the address is unknown
 */
public record FetchedFrom(int leader, String host, int port, long requests, long bytes) {}
