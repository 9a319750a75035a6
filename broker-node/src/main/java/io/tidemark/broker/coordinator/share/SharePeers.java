package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerLinks;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Sends the requests that share groups need between brokers: about stored states, log end offsets and dead letters.
 * Responses keep their order on a connection, so each loop has separate connections for each purpose.
 */
public final class SharePeers {
    /** The purpose of a connection. A slow request delays only those of its own lane. */
    enum Lane {
        STATE,
        ADMINISTRATION,
        LETTERS
    }

    private final Supplier<ClusterImage> image;
    private final String listener;
    private final BiFunction<PartitionLoop, Endpoint, PeerLink> open;

    /** Each inner map is used on its loop only. The order is fixed, so that a simulated run can be repeated. */
    private final Map<PartitionLoop, Map<Lane, PeerLinks>> links =
            new ConcurrentSkipListMap<>(Comparator.comparingInt(PartitionLoop::index));

    /** @param listener the name of the inter-broker listener */
    public SharePeers(
            Supplier<ClusterImage> image, String listener, BiFunction<PartitionLoop, Endpoint, PeerLink> open) {
        this.image = image;
        this.listener = listener;
        this.open = open;
    }

    /** Called on the loop only. {@code then} runs there later, once: with NETWORK_EXCEPTION if there is no response. */
    void send(PartitionLoop loop, Lane lane, int broker, AbstractRequest request, Consumer<PeerOutcome> then) {
        PeerLink link = links.computeIfAbsent(loop, first -> new EnumMap<>(Lane.class))
                .computeIfAbsent(lane, first -> new PeerLinks(image, listener, endpoint -> open.apply(loop, endpoint)))
                .to(broker);
        Runnable silence = () -> then.accept(new PeerOutcome(Errors.NETWORK_EXCEPTION, null));
        if (link == null) {
            loop.post(silence);
            return;
        }
        link.send(request, new PeerCallback() {
            @Override
            public void answered(PeerResponse response) {
                loop.refreshTime();
                then.accept(PeerOutcome.of(response.body()));
            }

            @Override
            public void failed(Throwable cause) {
                loop.post(silence);
            }
        });
    }

    /** Called with each image, on any thread. */
    public void published(ClusterImage newer) {
        links.forEach((loop, lanes) -> loop.post(() -> lanes.values().forEach(lane -> lane.review(newer))));
    }
}
