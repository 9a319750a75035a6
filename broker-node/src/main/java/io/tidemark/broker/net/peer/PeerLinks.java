package io.tidemark.broker.net.peer;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps one connection from a loop to each broker that it sends requests to. Called on that loop only. */
public final class PeerLinks {
    private record Peer(Endpoint endpoint, PeerLink link) {}

    private final Supplier<ClusterImage> image;
    private final String listener;
    private final Function<Endpoint, PeerLink> open;
    private final Map<Integer, Peer> peers = new TreeMap<>();

    /** @param listener the name of the inter-broker listener */
    public PeerLinks(Supplier<ClusterImage> image, String listener, Function<Endpoint, PeerLink> open) {
        this.image = image;
        this.listener = listener;
        this.open = open;
    }

    /** Returns null if the broker is fenced or has no address. */
    public PeerLink to(int broker) {
        Peer peer = peers.get(broker);
        if (peer == null || !peer.link().usable()) {
            Endpoint endpoint = endpointOf(image.get(), broker);
            if (endpoint == null) {
                return null;
            }
            peer = new Peer(endpoint, open.apply(endpoint));
            peers.put(broker, peer);
        }
        return peer.link();
    }

    private Endpoint endpointOf(ClusterImage current, int broker) {
        BrokerState state = current.broker(broker);
        return state == null || state.fenced() ? null : state.endpoint(listener);
    }

    /** Closes all connections. A later request opens a new one. */
    void closeAll() {
        List<Peer> all = List.copyOf(peers.values());
        peers.clear();
        all.forEach(peer -> peer.link().close());
    }

    /** Closes the connections to brokers that were fenced or have moved, so that their requests do not wait in vain. */
    public void review(ClusterImage current) {
        for (int broker : List.copyOf(peers.keySet())) {
            if (!peers.get(broker).endpoint().equals(endpointOf(current, broker))) {
                peers.remove(broker).link().close();
            }
        }
    }
}
