package io.tidemark.server;

import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.ListenerSettings;
import io.tidemark.broker.net.NetServer;
import io.tidemark.config.Listener;
import io.tidemark.config.Listeners;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.node.PortClaim;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Opens the listeners of a broker and returns the addresses that it advertises. */
final class BoundListeners {
    private BoundListeners() {}

    /**
     * Returns the advertised endpoints, with the endpoint for other brokers first. Throws IOException if a port cannot
     * be bound.
     */
    static List<Endpoint> bind(NetServer server, Listeners listeners, SecuredListeners secured, CallHandler apis)
            throws IOException {
        Map<String, Integer> ports = new TreeMap<>();
        for (Listener listener : listeners.bound()) {
            PortClaim.make(listener.host(), listener.port());
            int port = server.bind(
                    new ListenerSettings(
                            listener.name(), listener.host(), listener.port(), secured.of(listener.name())),
                    apis);
            ports.put(listener.name(), port);
        }
        List<Endpoint> advertised = new ArrayList<>();
        for (Listener listener : listeners.advertised()) {
            // With port 0 the operating system has chosen a port when the listener was bound.
            int port = listener.port() == 0 ? ports.get(listener.name()) : listener.port();
            Endpoint endpoint = new Endpoint(listener.name(), listener.host(), port);
            // The active controller checks the first endpoint (B5).
            int place = listener.name().equals(listeners.interBrokerName()) ? 0 : advertised.size();
            advertised.add(place, endpoint);
        }
        return advertised;
    }
}
