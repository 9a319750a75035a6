package io.tidemark.server;

import io.tidemark.broker.api.LoginApis;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.LoopThreads;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerLinks;
import io.tidemark.broker.net.peer.PeerSecurity;
import io.tidemark.broker.net.relay.Envelopes;
import io.tidemark.broker.net.relay.Reception;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Part} that owns the {@link NetServer} of a broker, with its event loops and listeners. Other parts get
 * their {@link Relay}s to other brokers from it.
 */
final class NetworkWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkWiring.class);
    private static final long KEEP_ROOM_MS = 5_000;

    private final BrokerContext broker;
    private final SecuredListeners secured;
    private final AccessWiring access;
    private final Descriptors descriptors;
    private final NetServer server;
    private final Reception reception;

    NetworkWiring(BrokerContext broker, SecuredListeners secured, AccessWiring access, Descriptors descriptors) {
        this.access = access;
        this.descriptors = descriptors;
        this.broker = broker;
        this.secured = secured;
        this.server = new NetServer(
                BrokerSettings.net(broker.config()), BrokerSettings.connections(broker.config()), failure -> {
                    LOG.error("a network event loop failed", failure);
                    broker.fatal().accept("a network event loop failed: " + failure);
                });
        this.reception = new Reception(
                server,
                new Envelopes(listener -> secured.of(listener).map(ListenerSecurity::principals)),
                broker.config().listeners().interBrokerName());
    }

    @Override
    public void register(Registry registry) {
        LoginApis.register(registry.apis());
        registry.apis().register(ApiKeys.ENVELOPE, reception::open);
        registry.health().add(server.metrics());
        registry.health().machine().watchMemory(server.memory().shortage()::warning);
        registry.jobs().every(KEEP_ROOM_MS, "count the free file descriptors", this::keepRoom);
        LoopThreads threads = server.threads();
        registry.health().add(threads::put);
        if (threads.adapts()) {
            registry.jobs().every(LoopThreads.ADAPT_EVERY_MS, "adapt the threads of the event loops", threads::adapt);
        }
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        secured.follow(image.access(), access::mayReplicate);
    }

    /** Opens the listeners; see {@link BoundListeners#bind}. */
    List<Endpoint> bind(CallHandler apis) throws IOException {
        keepRoom();
        reception.serve(apis);
        return BoundListeners.bind(server, broker.config().listeners(), secured, apis);
    }

    /** Reserves file descriptors for the files of logs, so that connections cannot use them up. */
    private void keepRoom() {
        server.room(descriptors.divide(server.connectionCount()));
    }

    @Override
    public void close() {
        server.close();
    }

    NetServer server() {
        return server;
    }

    /** Returns the security of connections to other brokers. */
    PeerSecurity peers() {
        return secured.peers();
    }

    Reception reception() {
        return reception;
    }

    /** Returns a relay with connections of its own, which it opens when it needs them. */
    Relay relay(String purpose, Partitions partitions) {
        PartitionLoop loop = partitions.loop(0);
        BiFunction<PartitionLoop, Endpoint, PeerLink> open = TransactionWiring.peers(broker.config(), purpose, this);
        PeerLinks links = new PeerLinks(
                broker.image(), broker.config().listeners().interBrokerName(), endpoint -> open.apply(loop, endpoint));
        return new Relay(broker.id(), broker.image(), reception, loop::post, links);
    }
}
