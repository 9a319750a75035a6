package io.tidemark.broker.app;

import io.tidemark.broker.health.ConsoleMain;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.config.HostPort;
import io.tidemark.config.Listener;
import io.tidemark.console.Console;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.http.HttpPort;
import io.tidemark.console.http.Request;
import io.tidemark.console.http.Response;
import io.tidemark.node.Page;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the port of the web console, and creates the console at its first request. */
final class ConsoleWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleWiring.class);

    private final BrokerContext broker;
    private final ConsoleConfig config;
    private final Optional<ListenerSecurity> security;
    private final Supplier<Backend> backend;
    private volatile HttpPort port;
    private volatile Console console;
    private volatile String absence = "the broker is still starting";

    ConsoleWiring(BrokerContext broker, SecuredListeners secured, Supplier<Backend> backend) {
        this.broker = broker;
        this.config = broker.config().console();
        this.security = secured.of(config.listener().name());
        this.backend = backend;
    }

    @Override
    public void register(Registry registry) {
        registry.health()
                .add(
                        ConsoleMain.PATH,
                        query -> port == null
                                ? Page.Answer.text(503, absence + "\n")
                                : Page.Answer.text(200, address() + "\n"));
    }

    /** Comes after the first image and the authorizer. Throws IOException if a port that the file names is taken. */
    @Override
    public void start() throws IOException {
        if (!config.enabled()) {
            absence = "the broker has no console; set console.port";
            return;
        }
        try {
            port = new HttpPort(config, security.flatMap(ListenerSecurity::tls), this::answer);
            LOG.info("the console is at {}", address());
        } catch (IOException e) {
            if (config.required()) {
                throw e;
            }
            absence = e.getMessage();
            LOG.warn(absence);
        }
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
        boolean likeListener = Set.of("", "0.0.0.0", "::").contains(config.host())
                || config.guarded() && config.host().equals(config.listener().host());
        String host = !likeListener
                ? config.host()
                : broker.config().listeners().advertised().stream()
                        .filter(listener ->
                                listener.name().equals(config.listener().name()))
                        .map(Listener::host)
                        .findFirst()
                        .orElse("localhost");
        return port == null
                ? null
                : (config.listener().protocol().encrypted() ? "https://" : "http://") + new HostPort(host, port.port())
                        + "/";
    }

    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
        if (console != null) {
            console.close();
        }
    }
}
