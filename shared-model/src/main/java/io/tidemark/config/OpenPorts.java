package io.tidemark.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds ports of a node that other machines can reach without encryption or authentication: everyone who reaches them
 * can do all that the port offers. The operator is warned, since only a firewall or a separate network can protect
 * them.
 */
public final class OpenPorts {
    private final List<String> names = new ArrayList<>();

    private OpenPorts() {}

    /** Returns a warning about a broker's listeners and HTTP ports; empty if only this machine reaches them. */
    public static Optional<String> warning(BrokerConfig config) {
        OpenPorts open = new OpenPorts();
        for (Listener listener : config.listeners().bound()) {
            if (listener.protocol() == SecurityProtocol.PLAINTEXT) {
                open.add("the listener " + listener.name(), listener.host(), listener.port());
            }
        }
        open.add(config.health());
        ConsoleConfig console = config.console();
        if (console.enabled() && !console.guarded()) {
            open.add("the console", console.host(), console.port());
        }
        return open.warning();
    }

    /**
     * Returns a warning about a controller's port; empty if only this machine reaches it.
     *
     * @param ownHealth true if the controller has a health port of its own, false if a broker in the same process owns
     *     it
     */
    public static Optional<String> warning(ControllerConfig config, boolean ownHealth) {
        OpenPorts open = new OpenPorts();
        if (config.security().quorumListener().isEmpty()) {
            open.add(
                    "the controllers' port", config.self().host(), config.self().port());
        }
        if (ownHealth) {
            open.add(config.health());
        }
        return open.warning();
    }

    private void add(HealthConfig health) {
        if (health.enabled() && !(health.tlsListener().isPresent() && health.guarded())) {
            add("the port for health", health.host(), health.port());
        }
    }

    private void add(String name, String host, int port) {
        if (!Loopback.is(host)) {
            names.add(name + " (" + new HostPort(host, port) + ")");
        }
    }

    private Optional<String> warning() {
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("other machines can reach " + String.join(", ", names)
                        + " without encryption or authentication; allow only those that need it"
                        + " (docs/operating/production.md#network)");
    }
}
