package io.tidemark.server;

import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.config.HostPort;
import io.tidemark.config.Listener;
import io.tidemark.config.Safeguards;
import io.tidemark.console.Console;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.http.HttpPort;
import io.tidemark.console.http.Request;
import io.tidemark.console.http.Response;
import io.tidemark.node.HealthServer;
import io.tidemark.node.Page;
import io.tidemark.node.PortClaim;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Part} that opens the port of the web console, and creates the console at its first request. On its default
 * port, the console closes when a node on this machine needs that port.
 */
final class ConsoleWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleWiring.class);
    /** Time between two calls of {@link #reopen}. */
    private static final long RETURN_MS = 30_000;

    private final BrokerContext broker;
    private final ConsoleConfig config;
    private final Optional<ListenerSecurity> security;
    private final Predicate<InetAddress> allowed;
    private final Supplier<Backend> backend;
    /** Null until the port has been opened. */
    private volatile HttpPort port;
    /** Null until the first request. */
    private volatile Console console;
    /** The reason that the health port gives while the console has no address. */
    private volatile String absence = "the broker is still starting";
    /** Guarded by this. */
    private boolean closed;
    /** True if the last call of {@link #reopen} found the port closed. Guarded by this. */
    private boolean gaveWay;

    /** @param allowed accepts the addresses that may connect to the broker */
    ConsoleWiring(
            BrokerContext broker, SecuredListeners secured, Predicate<InetAddress> allowed, Supplier<Backend> backend) {
        this.broker = broker;
        this.config = broker.config().console();
        this.security = secured.of(config.listener().name());
        this.allowed = allowed;
        this.backend = backend;
    }

    @Override
    public void register(Registry registry) {
        registry.health().add(HealthServer.CONSOLE_PATH, query -> {
            String address = address();
            return address == null ? Page.Answer.text(503, absence + "\n") : Page.Answer.text(200, address + "\n");
        });
        registry.jobs().every(RETURN_MS, "open the console's port again", this::reopen);
    }

    /** Comes after the first image and the authorizer. Throws IOException if a port that the file names is taken. */
    @Override
    public synchronized void start() throws IOException {
        if (!config.enabled()) {
            absence = "the broker has no console; set console.port";
            return;
        }
        try {
            open();
        } catch (IOException e) {
            if (config.required()) {
                throw e;
            }
            absence = e.getMessage();
            LOG.warn(absence);
        }
    }

    private void open() throws IOException {
        String taken = "the console leaves its port " + config.port() + " to a node on this machine; set console.port";
        if (!config.required() && isOfANode()) {
            throw new IOException(taken);
        }
        port = new HttpPort(config, security.flatMap(ListenerSecurity::tls), allowed, this::answer);
        absence = taken;
        LOG.info("the console is at {}", address());
    }

    /**
     * Any process of this machine can claim the port, so the console returns unless a node has taken it. Only the
     * second call after a claim does so, which leaves the node time to bind.
     */
    synchronized void reopen() {
        boolean due = gaveWay;
        gaveWay = !closed && port != null && !port.isOpen();
        if (gaveWay && due) {
            port.close();
            try {
                open();
                gaveWay = false;
            } catch (IOException stillTaken) {
                // The log has said so when the console gave way.
            }
        }
    }

    /** A node that is down keeps its port: the controllers would take a console there for its process. */
    private boolean isOfANode() {
        return Stream.concat(
                        broker.config().voters().stream().map(voter -> new HostPort(voter.host(), voter.port())),
                        broker.image().get().brokers().values().stream()
                                .filter(other -> other.id() != broker.id())
                                .flatMap(other -> other.endpoints().stream())
                                .map(endpoint -> new HostPort(endpoint.host(), endpoint.port())))
                .filter(node -> node.port() == config.port())
                .map(node -> new InetSocketAddress(node.host(), 0))
                .anyMatch(node -> !node.isUnresolved() && PortClaim.isOwn(node.getAddress()));
    }

    /** Called on the console's event loop. */
    private CompletableFuture<Response> answer(Request request) {
        if (console == null) {
            console = new Console(config, security, backend.get());
        }
        return console.answer(request);
    }

    /** Returns null if there is no console. The certificate of a listener names its advertised host. */
    String address() {
        boolean likeListener = Safeguards.isEverywhere(config.host())
                || config.guarded() && config.host().equals(config.listener().host());
        String host = !likeListener
                ? config.host()
                : broker.config().listeners().advertised().stream()
                        .filter(listener ->
                                listener.name().equals(config.listener().name()))
                        .map(Listener::host)
                        .findFirst()
                        .orElse("localhost");
        return port == null || !port.isOpen()
                ? null
                : (config.listener().protocol().encrypted() ? "https://" : "http://") + new HostPort(host, port.port())
                        + "/";
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (port != null) {
            port.close();
        }
        if (console != null) {
            console.close();
        }
    }
}
