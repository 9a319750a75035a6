package io.tidemark.broker.net;

/**
 * Limits of the network server.
 *
 * @param loops number of event loops, 1 or more
 * @param leastThreads the threads that run the loops while the load is low; with more load each loop can get one
 * @param maxRequestBytes largest frame accepted from a client ({@code socket.request.max.bytes})
 * @param maxOutstandingCalls most requests of one connection whose response has not been sent, 1 or more. The
 *     connection is not read at this limit.
 * @param maxOutstandingBytes limit of the bytes of those requests and of the buffers of their responses. The request
 *     that exceeds it is still accepted.
 */
public record NetSettings(
        int loops, int leastThreads, int maxRequestBytes, int maxOutstandingCalls, long maxOutstandingBytes) {
    /** Gives each loop a thread of its own. */
    public NetSettings(int loops, int maxRequestBytes, int maxOutstandingCalls, long maxOutstandingBytes) {
        this(loops, loops, maxRequestBytes, maxOutstandingCalls, maxOutstandingBytes);
    }

    /** Returns Kafka's limit for a request, and further limits that no ordinary client reaches. */
    public static NetSettings defaults(int loops) {
        return new NetSettings(loops, 100 << 20, 128, 16L << 20);
    }

    public NetSettings {
        if (loops < 1
                || leastThreads < 1
                || maxRequestBytes < 1
                || maxOutstandingCalls < 1
                || maxOutstandingBytes < 1) {
            throw new IllegalArgumentException("network limits must be positive");
        }
    }
}
