package io.tidemark.broker.app;

import io.tidemark.broker.api.LoginApis;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.peer.PeerSecurity;
import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the event loops and the connections of a broker. */
final class NetworkWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkWiring.class);
    private static final long KEEP_ROOM_MS = 5_000;

    private final BrokerContext broker;
    private final SecuredListeners secured;
    private final NetServer server;

    NetworkWiring(BrokerContext broker, SecuredListeners secured) {
        this.broker = broker;
        this.secured = secured;
        this.server = new NetServer(
                BrokerSettings.net(broker.config()), BrokerSettings.connections(broker.config()), failure -> {
                    LOG.error("a network event loop failed", failure);
                    broker.fatal().accept("a network event loop failed: " + failure);
                });
    }

    @Override
    public void register(Registry registry) {
        LoginApis.register(registry.apis());
        registry.health().counts(server::connectionsByListener);
        registry.jobs().every(KEEP_ROOM_MS, "count the free file descriptors", this::keepRoom);
    }

    /** Opens the listeners; see {@link BoundListeners#bind}. */
    List<Endpoint> bind(CallHandler apis) throws IOException {
        keepRoom();
        return BoundListeners.bind(server, broker.config().listeners(), secured, apis);
    }

    /** Reserves file descriptors for the files of logs, so that connections cannot use them up. */
    private void keepRoom() {
        server.room(Descriptors.roomForConnections(server.connectionCount()));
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
}
