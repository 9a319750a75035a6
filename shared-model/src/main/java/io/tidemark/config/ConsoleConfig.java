package io.tidemark.config;

import com.google.common.collect.Streams;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The port of a broker's web console.
 *
 * @param listener its certificate and its logins apply
 * @param host empty for every interface
 * @param port 0 for any free port, -1 for none
 * @param required true if the file names the port: the broker then does not start without it
 * @param guarded true if the listener has TLS and a login
 * @param allowedHosts the names under which browsers may reach the console
 * @param oidc empty without single sign-on
 */
public record ConsoleConfig(
        Listener listener,
        String host,
        int port,
        boolean required,
        boolean guarded,
        boolean readOnly,
        AllowedHosts allowedHosts,
        Optional<OidcConfig> oidc) {
    public static final String HOST = "console.host";
    public static final String PORT = "console.port";

    /** The default port is this far above that of the listener. */
    public static final int DISTANCE = 4_000;

    private static final String LISTENER = "console.listener";
    private static final String READ_ONLY = "console.read.only";
    private static final String ALLOWED_HOSTS = "console.allowed.hosts";
    private static final int HIGHEST = 65_535;

    static List<KeyRow> rows() {
        Stream<KeyRow> own = Stream.of(
                KeyRow.integer(PORT, -1, HIGHEST)
                        .says("Port of the web console, -1 for none; by default 4000 above its listener's."),
                KeyRow.text(HOST, null)
                        .says("Address of the console; by default 127.0.0.1 unless it has TLS and a login."),
                KeyRow.text(LISTENER, null).says("Listener whose certificate and logins the console uses."),
                KeyRow.flag(READ_ONLY, false).says("Whether the console refuses all changes."),
                KeyRow.text(ALLOWED_HOSTS, null).says("Further host names of the console, separated by commas."));
        return Stream.concat(own, OidcConfig.rows().stream()).toList();
    }

    public boolean enabled() {
        return port >= 0;
    }

    static ConsoleConfig read(ConfigReader reader, Listeners listeners, SecurityConfig security) {
        Listener usual = usualListener(listeners, security);
        reader.computed(LISTENER, usual.name());
        Listener listener = reader.value(
                LISTENER,
                usual,
                name -> listeners.bound().stream()
                        .filter(bound -> bound.name().equalsIgnoreCase(name))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("expected one of "
                                + listeners.bound().stream().map(Listener::name).toList())));
        boolean guarded = listener.protocol().encrypted() && security.knowsUsers(listener);
        String usualHost = guarded ? listener.host() : "127.0.0.1";
        int usualPort =
                listener.port() == 0 ? 0 : listener.port() + DISTANCE > HIGHEST ? -1 : listener.port() + DISTANCE;
        reader.computed(HOST, usualHost);
        reader.computed(PORT, usualPort);
        String host = reader.has(HOST) ? reader.text(HOST) : usualHost;
        int port = reader.integer(PORT, usualPort);
        if (port >= 0 && !OwnPorts.isWithin(host, listener.host())) {
            reader.problem(HOST + ": the console has the rights of the listener " + listener.name()
                    + ", which listens only on " + listener.host()
                    + "; set that host or 127.0.0.1, or name another listener in " + LISTENER);
        }
        AllowedHosts allowed = AllowedHosts.of(Streams.concat(
                Stream.of(host),
                listeners.advertised().stream().map(Listener::host),
                AllowedHosts.read(reader, ALLOWED_HOSTS).stream()));
        return new ConsoleConfig(
                listener,
                host,
                port,
                reader.has(PORT),
                guarded,
                reader.flag(READ_ONLY),
                allowed,
                OidcConfig.read(reader, listener, security));
    }

    /**
     * Prefers a password to a certificate, which few browsers have, and a listener of clients to that of the brokers.
     */
    private static Listener usualListener(Listeners listeners, SecurityConfig security) {
        return Collections.max(
                listeners.bound(),
                Comparator.comparing((Listener one) -> one.protocol().logsIn())
                        .thenComparing(one -> !one.name().equals(listeners.interBrokerName()))
                        .thenComparing(one -> security.knowsUsers(one))
                        .thenComparing(one -> one.protocol().encrypted() && security.knowsUsers(one)));
    }
}
