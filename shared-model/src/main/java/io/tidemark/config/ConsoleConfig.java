package io.tidemark.config;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The port of a broker's web console.
 *
 * @param listener its certificate and its logins apply
 * @param host empty for every interface
 * @param port 0 for any free port, -1 for none
 * @param required true if the file names the port: the broker then does not start without it
 * @param guarded true if the listener has TLS and a login
 * @param allowedHosts the names under which browsers may reach the console, in lower case
 * @param oidc empty without single sign-on
 */
public record ConsoleConfig(
        Listener listener,
        String host,
        int port,
        boolean required,
        boolean guarded,
        boolean readOnly,
        Set<String> allowedHosts,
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
        boolean guarded = listener.protocol().encrypted() && knowsUsers(listener, security);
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
        Set<String> allowed = Streams.concat(
                        Stream.of("localhost", host),
                        listeners.advertised().stream().map(Listener::host),
                        reader.value(ALLOWED_HOSTS, List.<String>of(), ConsoleConfig::names).stream())
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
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

    private static List<String> names(String text) {
        List<String> names = Splitter.on(',').trimResults().omitEmptyStrings().splitToList(text);
        if (!names.stream().allMatch(name -> name.matches("[\\w.-]+"))) {
            throw new IllegalArgumentException("expected host names without a port or a wildcard, separated by commas");
        }
        return names;
    }

    /**
     * Prefers a password to a certificate, which few browsers have, and a listener of clients to that of the brokers.
     */
    private static Listener usualListener(Listeners listeners, SecurityConfig security) {
        return Collections.max(
                listeners.bound(),
                Comparator.comparing((Listener one) -> one.protocol().logsIn())
                        .thenComparing(one -> !one.name().equals(listeners.interBrokerName()))
                        .thenComparing(one -> knowsUsers(one, security))
                        .thenComparing(one -> one.protocol().encrypted() && knowsUsers(one, security)));
    }

    private static boolean knowsUsers(Listener listener, SecurityConfig security) {
        return listener.protocol().logsIn()
                || listener.protocol().encrypted()
                        && "required"
                                .equalsIgnoreCase(
                                        security.ofListener(listener.name()).get("ssl.client.auth"));
    }
}
