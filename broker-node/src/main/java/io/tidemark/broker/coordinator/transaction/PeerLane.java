package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Sends items from one loop to other brokers. The items of one turn for one broker share a request, and a broker has
 * one connection. Responses keep the order of the requests, so work that may wait for other work needs a lane of its
 * own. Called on the partition loop only.
 */
final class PeerLane<T> {
    /** Translates between items and the protocol. Each item gets exactly one outcome. */
    interface Protocol<T> {
        AbstractRequest request(List<T> items);

        void answered(List<T> items, AbstractResponse response);

        /** The other broker may still have acted on the item. */
        void failed(T item);
    }

    private record Peer(Endpoint endpoint, PeerLink link) {}

    private final TransactionContext context;
    private final PartitionLoop loop;
    private final Protocol<T> protocol;
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private Map<Integer, List<T>> gathered = new TreeMap<>();

    PeerLane(TransactionContext context, PartitionLoop loop, Protocol<T> protocol) {
        this.context = context;
        this.loop = loop;
        this.protocol = protocol;
    }

    void send(int broker, T item) {
        if (gathered.isEmpty()) {
            loop.atTurnEnd(this::flush);
        }
        gathered.computeIfAbsent(broker, ignored -> new ArrayList<>()).add(item);
    }

    private void flush() {
        Map<Integer, List<T>> due = gathered;
        gathered = new TreeMap<>();
        due.forEach((broker, items) -> {
            PeerLink link = linkTo(broker);
            if (link == null) {
                items.forEach(protocol::failed);
            } else {
                link.send(protocol.request(items), new Sent(items));
            }
        });
    }

    /** Returns null if the broker is fenced or has no address. */
    private PeerLink linkTo(int broker) {
        Peer peer = peers.get(broker);
        if (peer == null || !peer.link().usable()) {
            Endpoint endpoint = endpointOf(context.image().get(), broker);
            if (endpoint == null) {
                return null;
            }
            peer = new Peer(endpoint, context.peers().apply(loop, endpoint));
            peers.put(broker, peer);
        }
        return peer.link();
    }

    private Endpoint endpointOf(ClusterImage image, int broker) {
        BrokerState state = image.broker(broker);
        return state == null || state.fenced() ? null : state.endpoint(context.listener());
    }

    /** Closes the connections to brokers that were fenced or have moved, so that their items do not wait in vain. */
    void review(ClusterImage image) {
        for (int broker : List.copyOf(peers.keySet())) {
            if (!peers.get(broker).endpoint().equals(endpointOf(image, broker))) {
                peers.remove(broker).link().close();
            }
        }
    }

    private final class Sent implements PeerCallback {
        private final List<T> items;

        private Sent(List<T> items) {
            this.items = items;
        }

        @Override
        public void answered(PeerResponse response) {
            loop.refreshTime();
            protocol.answered(items, response.body());
        }

        @Override
        public void failed(Throwable cause) {
            loop.refreshTime();
            items.forEach(protocol::failed);
        }
    }
}
