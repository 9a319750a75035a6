package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerLinks;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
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

    private final PartitionLoop loop;
    private final Protocol<T> protocol;
    private final PeerLinks links;
    private Map<Integer, List<T>> gathered = new TreeMap<>();

    PeerLane(TransactionContext context, PartitionLoop loop, Protocol<T> protocol) {
        this.links = new PeerLinks(
                context.image(), context.listener(), endpoint -> context.peers().apply(loop, endpoint));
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
            PeerLink link = links.to(broker);
            if (link == null) {
                items.forEach(protocol::failed);
            } else {
                link.send(protocol.request(items), new Sent(items));
            }
        });
    }

    /** See {@link PeerLinks#review}. */
    void review(ClusterImage image) {
        links.review(image);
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
