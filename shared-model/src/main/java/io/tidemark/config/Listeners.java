package io.tidemark.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The listeners of a broker, as in Kafka: the addresses on which it listens, the addresses that it advertises, and the
 * listener that other brokers use.
 *
 * @param bound at least one; names differ, and so do ports other than 0
 * @param advertised the listeners that clients and other brokers learn of; their names are a subset of the bound ones
 * @param interBrokerName name of a listener that is both bound and advertised
 */
public record Listeners(List<Listener> bound, List<Listener> advertised, String interBrokerName) {
    /** Returns the listener that replication uses. */
    public Listener interBroker() {
        return bound.stream()
                .filter(listener -> listener.name().equals(interBrokerName))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the name of the controllers' listener if its protocol is SSL. Reports a problem for SASL (U4.2). */
    static Optional<String> securedControllers(ConfigReader reader) {
        Map<String, SecurityProtocol> protocols = protocols(reader);
        Map<SecurityProtocol, String> used = new EnumMap<>(SecurityProtocol.class);
        for (String name : new TreeSet<>(controllers(reader))) {
            SecurityProtocol protocol = protocols.getOrDefault(name, SecurityProtocol.PLAINTEXT);
            used.putIfAbsent(protocol, name);
            if (protocol.logsIn()) {
                reader.problem("listener.security.protocol.map: the controllers' listener " + name
                        + " has the protocol " + protocol
                        + ", but that port knows nodes by their certificates; use SSL. " + certificatesHint(reader));
            }
        }
        if (used.size() > 1) {
            reader.problem("controller.listener.names: the controllers have one port, so these listeners must have one"
                    + " protocol in listener.security.protocol.map");
        }
        return Optional.ofNullable(used.get(SecurityProtocol.SSL));
    }

    static boolean controllersLogIn(ConfigReader reader) {
        Map<String, SecurityProtocol> protocols = protocols(reader);
        return controllers(reader).stream()
                .map(protocols::get)
                .anyMatch(protocol -> protocol != null && protocol.logsIn());
    }

    static String certificatesHint(ConfigReader reader) {
        String command = OwnCommand.of("certificates", reader.source());
        // Only the refused start writes the file of a container.
        return Variables.inUse()
                ? "As the container's command, this makes the certificates and prints the variables to set: "
                        + OwnCommand.of("start", "--from-env") + "; " + command
                        + " --variables --dir /etc/kafka/secrets"
                : "This command makes the certificates, and prints the lines to change: " + command;
    }

    public static Map<String, SecurityProtocol> protocols(ConfigReader reader) {
        return reader.value("listener.security.protocol.map", defaultProtocols(), Listeners::parseProtocols);
    }

    /** Returns the names of the controllers' listeners, in upper case. */
    public static Set<String> controllers(ConfigReader reader) {
        return reader.value("controller.listener.names", Set.<String>of(), Listeners::parseNames);
    }

    static Listeners read(ConfigReader reader) {
        Map<String, SecurityProtocol> protocols = protocols(reader);
        Set<String> controllers = controllers(reader);
        // An invalid value must not look like loopback, or other keys would be refused for that.
        String standard = reader.has("listeners")
                ? "PLAINTEXT://:9092"
                : Keys.get("listeners").standard();
        List<Listener> fallback = parse(standard, defaultProtocols(), Set.of());
        List<Listener> bound =
                reader.value("listeners", fallback, text -> uniquePorts(parse(text, protocols, controllers)));
        List<Listener> advertised =
                reader.value("advertised.listeners", bound, text -> parse(text, protocols, controllers));
        String interBroker = interBrokerName(reader);
        Set<String> names = bound.stream().map(Listener::name).collect(Collectors.toSet());
        for (Listener listener : advertised) {
            if (!names.contains(listener.name())) {
                reader.problem("advertised.listeners has " + listener.name() + ", which is not in listeners");
            }
            if (listener.host().equals("0.0.0.0") || listener.host().equals("::")) {
                reader.problem("advertised.listeners: others cannot connect to " + listener
                        + "; set advertised.listeners to an address that they can reach");
            }
        }
        if (advertised.stream().noneMatch(listener -> listener.name().equals(interBroker))
                || !names.contains(interBroker)) {
            reader.problem(
                    "inter.broker.listener.name: " + interBroker + " must be in listeners and in advertised.listeners");
        }
        String asked = reader.peek("security.inter.broker.protocol").toUpperCase(Locale.ROOT);
        if (protocols.get(asked) == SecurityProtocol.PLAINTEXT && !asked.equals("PLAINTEXT")) {
            reader.problem("security.inter.broker.protocol asks for " + asked + ", but listener.security.protocol.map"
                    + " makes that listener plain; correct the map, or set inter.broker.listener.name instead");
        }
        List<Listener> reachable = withHosts(advertised);
        if (!reader.has("advertised.listeners")) {
            reader.computed(
                    "advertised.listeners",
                    reachable.stream().map(Listener::toString).collect(Collectors.joining(",")));
        }
        return new Listeners(bound, reachable, interBroker);
    }

    /**
     * The controllers' listener of this node as others reach it; null if {@code listeners} has none. Its address in {@code
     * advertised.listeners} comes first, as in Kafka.
     */
    static Listener ofController(ConfigReader reader) {
        Set<String> controllers = controllers(reader);
        for (String key : List.of("advertised.listeners", "listeners")) {
            Optional<Listener> own = reader.value(key, List.<Listener>of(), Listeners::parseAddresses).stream()
                    .filter(listener -> controllers.contains(listener.name()))
                    .findFirst();
            if (own.isPresent()) {
                return withHosts(List.of(own.get())).get(0);
            }
        }
        return null;
    }

    /** The host on which this node's controller listens; empty for every interface. */
    static String controllerHost(ConfigReader reader) {
        Set<String> controllers = controllers(reader);
        return reader.value("listeners", List.<Listener>of(), Listeners::parseAddresses).stream()
                .filter(listener -> controllers.contains(listener.name()))
                .map(Listener::host)
                .findFirst()
                .orElse("");
    }

    private static String interBrokerName(ConfigReader reader) {
        SecurityProtocol protocol =
                reader.value("security.inter.broker.protocol", SecurityProtocol.PLAINTEXT, SecurityProtocol::parse);
        reader.computed("inter.broker.listener.name", protocol.name());
        boolean named = reader.has("inter.broker.listener.name");
        if (named && reader.has("security.inter.broker.protocol")) {
            reader.problem("set either inter.broker.listener.name or security.inter.broker.protocol, not both");
        }
        return named ? reader.text("inter.broker.listener.name").toUpperCase(Locale.ROOT) : protocol.name();
    }

    private static Map<String, SecurityProtocol> defaultProtocols() {
        return parseProtocols(Keys.get("listener.security.protocol.map").standard());
    }

    private static Map<String, SecurityProtocol> parseProtocols(String text) {
        Map<String, SecurityProtocol> protocols = new LinkedHashMap<>();
        for (String part : text.split(",", -1)) {
            Map.Entry<String, String> entry = protocolEntry(part)
                    .orElseThrow(() -> new IllegalArgumentException("expected NAME:PROTOCOL, separated by commas"));
            String name = entry.getKey().toUpperCase(Locale.ROOT);
            SecurityProtocol protocol = SecurityProtocol.parse(entry.getValue());
            if (protocols.computeIfAbsent(name, any -> protocol) != protocol) {
                throw new IllegalArgumentException("the listener " + name + " has two protocols; remove one");
            }
        }
        return protocols;
    }

    /** Splits one entry of the protocol map into the listener's name and its protocol; empty if it is malformed. */
    static Optional<Map.Entry<String, String>> protocolEntry(String text) {
        String[] pair = text.split(":", -1);
        return pair.length == 2 ? Optional.of(Map.entry(pair[0].strip(), pair[1].strip())) : Optional.empty();
    }

    private static Set<String> parseNames(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(name -> name.strip().toUpperCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Omits the listeners of controllers, which a file for both roles may name too. */
    private static List<Listener> parse(String text, Map<String, SecurityProtocol> protocols, Set<String> controllers) {
        List<Listener> listeners = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (String part : text.split(",", -1)) {
            Listener listener = parseOne(part.strip(), protocols, controllers);
            if (!names.add(listener.name())) {
                throw new IllegalArgumentException("the listener " + listener.name() + " is given twice");
            }
            if (!controllers.contains(listener.name())) {
                listeners.add(listener);
            }
        }
        if (listeners.isEmpty()) {
            throw new IllegalArgumentException("expected at least one listener for clients");
        }
        return List.copyOf(listeners);
    }

    private static Listener parseOne(String text, Map<String, SecurityProtocol> protocols, Set<String> controllers) {
        Listener plain = parseAddress(text);
        String name = plain.name();
        if (controllers.contains(name)) {
            return plain;
        }
        SecurityProtocol protocol = protocols.get(name);
        if (protocol == null) {
            throw new IllegalArgumentException("listener.security.protocol.map has no entry for the listener " + name);
        }
        return new Listener(name, protocol, plain.host(), plain.port());
    }

    private static List<Listener> parseAddresses(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(part -> parseAddress(part.strip()))
                .toList();
    }

    private static Listener parseAddress(String text) {
        int separator = text.indexOf("://");
        if (separator < 1) {
            throw new IllegalArgumentException("expected NAME://host:port, separated by commas");
        }
        HostPort address = HostPort.parse(text.substring(separator + 3));
        return new Listener(
                text.substring(0, separator).toUpperCase(Locale.ROOT),
                SecurityProtocol.PLAINTEXT,
                address.host(),
                address.port());
    }

    private static List<Listener> uniquePorts(List<Listener> listeners) {
        Set<Integer> ports = new HashSet<>();
        for (Listener listener : listeners) {
            if (listener.port() != 0 && !ports.add(listener.port())) {
                throw new IllegalArgumentException("port " + listener.port() + " is used twice");
            }
        }
        return listeners;
    }

    /** As in Kafka, a listener on all interfaces is advertised under this machine's host name. */
    private static List<Listener> withHosts(List<Listener> advertised) {
        List<Listener> named = new ArrayList<>();
        for (Listener listener : advertised) {
            boolean everywhere = Set.of("", "0.0.0.0", "::").contains(listener.host());
            String host = everywhere ? machineName() : listener.host();
            named.add(new Listener(listener.name(), listener.protocol(), host, listener.port()));
        }
        return List.copyOf(named);
    }

    private static String machineName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            // The machine cannot resolve its own name; clients on the same machine can still connect.
            return "localhost";
        }
    }
}
