package io.tidemark.broker.net.peer;

/**
 * Settings of connections to other brokers.
 *
 * @param clientId that the other broker sees in its logs
 * @param connectTimeoutMs for the TCP connection, 1 or more
 * @param requestTimeoutMs for each response, counted from sending, 1 or more; it must exceed the time that the request
 *     asks the other broker to wait
 * @param maxResponseBytes largest frame accepted
 */
public record PeerSettings(
        String clientId, int connectTimeoutMs, int requestTimeoutMs, int maxResponseBytes, PeerSecurity security) {}
