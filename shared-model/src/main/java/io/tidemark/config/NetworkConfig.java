package io.tidemark.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits of connections and requests.
 *
 * @param loops {@code num.network.threads}: event loops, each of which runs a share of the partitions
 * @param leastThreads the threads that run the event loops while the load is low
 * @param requestMaxBytes largest request; a larger one closes the connection
 * @param maxConnections most open connections of the node; at the limit no connection is accepted until another closes
 * @param maxConnectionsPerIp most open connections from one client address; further ones are closed at once
 * @param maxConnectionsPerIpOverrides limits for single addresses, which replace {@code maxConnectionsPerIp}
 * @param connectionCreationRate connections accepted per second; further ones wait to be accepted
 * @param maxConnectionsByListener most open connections of single listeners, by name
 * @param connectionCreationRateByListener connections accepted per second of single listeners, by name
 * @param maxIdleMs time without a request after which a connection is closed; -1 for never
 * @param maxInFlightRequests requests of one connection in progress at which it is no longer read
 * @param maxInFlightBytes the same limit in bytes; one request is always accepted
 * @param fetchSessionSlots most fetch sessions kept for consumers
 * @param fetchMaxBytes largest response to a fetch, whatever the client requests; one batch is always sent
 * @param slowMs the time from which on a request is explained as slow
 * @param historyMs the time for which the times of requests are kept
 * @param quotaWindows the samples over which clients are measured against their quotas
 */
public record NetworkConfig(
        int loops,
        int leastThreads,
        int requestMaxBytes,
        int maxConnections,
        int maxConnectionsPerIp,
        Map<InetAddress, Integer> maxConnectionsPerIpOverrides,
        int connectionCreationRate,
        Map<String, Integer> maxConnectionsByListener,
        Map<String, Integer> connectionCreationRateByListener,
        long maxIdleMs,
        int maxInFlightRequests,
        long maxInFlightBytes,
        int fetchSessionSlots,
        int fetchMaxBytes,
        int slowMs,
        long historyMs,
        QuotaWindows quotaWindows) {
    public static final String SLOW_MS = "request.slow.ms";

    static NetworkConfig read(ConfigReader reader, Listeners listeners) {
        Map<InetAddress, Integer> overrides =
                reader.value("max.connections.per.ip.overrides", Map.<InetAddress, Integer>of(), NetworkConfig::perIp);
        // As in Kafka, 0 refuses every address without an override, so it is allowed only if there are overrides.
        int least = overrides.isEmpty() ? 1 : 0;
        int loops = ProcessorCount.loops();
        reader.computed("num.network.threads", loops);
        return new NetworkConfig(
                reader.integer("num.network.threads", loops),
                reader.integer("num.network.threads.min"),
                reader.integer("socket.request.max.bytes"),
                reader.integer("max.connections"),
                reader.integerFrom("max.connections.per.ip", least),
                overrides,
                reader.integer("max.connection.creation.rate"),
                ListenerKeys.limits(reader, "max.connections", listeners.bound()),
                ListenerKeys.limits(reader, "max.connection.creation.rate", listeners.bound()),
                reader.number("connections.max.idle.ms"),
                reader.integer("connection.max.inflight.requests"),
                reader.number("connection.max.inflight.bytes"),
                reader.integer("max.incremental.fetch.session.cache.slots"),
                reader.integer("fetch.max.bytes"),
                reader.integer(SLOW_MS),
                reader.number("request.history.ms"),
                QuotaWindows.read(reader));
    }

    /** Resolves the hosts once, when the configuration is read. */
    private static Map<InetAddress, Integer> perIp(String text) {
        Map<InetAddress, Integer> counts = new HashMap<>();
        AddressCounts.parse(text).forEach((host, count) -> {
            try {
                counts.put(InetAddress.getByName(host), count);
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException("unknown host " + host, e);
            }
        });
        return Map.copyOf(counts);
    }
}
