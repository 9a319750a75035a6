package io.tidemark.broker.net;

import java.net.InetAddress;
import java.util.Map;

/**
 * Limits on the number of client connections, and on their idle time.
 *
 * @param max most open connections of the process ({@code max.connections}), 1 or more. At the limit the listeners
 *     accept no connection until another closes.
 * @param maxPerAddress most open connections from one client address ({@code max.connections.per.ip}), 0 or more.
 *     Further ones are closed at once.
 * @param perAddress limits for single addresses, which replace {@code maxPerAddress}
 *     ({@code max.connections.per.ip.overrides})
 * @param creationsPerSecond connections accepted per second ({@code max.connection.creation.rate}), 1 or more. Further
 *     ones wait to be accepted.
 * @param perListener most open connections of single listeners, by name
 * @param creationsPerListener connections accepted per second of single listeners, by name
 * @param maxIdleMs a connection without a request in progress is closed after this time of silence
 *     ({@code connections.max.idle.ms}). Negative for never.
 * @param protectedListener the listener that other brokers use, "" for none. If there are other listeners, this one
 *     accepts connections beyond {@code max}; for each, the connection on another listener that has been silent longest
 *     is closed.
 */
public record ConnectionSettings(
        int max,
        int maxPerAddress,
        Map<InetAddress, Integer> perAddress,
        int creationsPerSecond,
        Map<String, Integer> perListener,
        Map<String, Integer> creationsPerListener,
        long maxIdleMs,
        String protectedListener) {
    public static final ConnectionSettings UNLIMITED = new ConnectionSettings(
            Integer.MAX_VALUE, Integer.MAX_VALUE, Map.of(), Integer.MAX_VALUE, Map.of(), Map.of(), -1, "");

    public ConnectionSettings {
        perAddress = Map.copyOf(perAddress);
        perListener = Map.copyOf(perListener);
        creationsPerListener = Map.copyOf(creationsPerListener);
    }

    public int maxFrom(InetAddress address) {
        return perAddress.getOrDefault(address, maxPerAddress);
    }
}
