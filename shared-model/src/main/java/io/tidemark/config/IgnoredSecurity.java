package io.tidemark.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Refuses a node's file if the node would ignore a request for a login, TLS, ACLs or a narrower address (U4.13). */
final class IgnoredSecurity {
    /** A key that a backslash, a missing line break or a word such as "export" has made part of another one's value. */
    private static final Pattern INSIDE = Pattern.compile(Safeguards.names().stream()
            .filter(Safeguards::isOfServers)
            .map(key -> key.replace(".", "[._]"))
            .collect(Collectors.joining("|", "(?i)(", ")\\s*=\\s*(\\S*)")));

    private static final Pattern MECHANISM =
            Pattern.compile("(plain|gssapi|oauthbearer|scram-sha-(256|512))\\..*", Pattern.CASE_INSENSITIVE);

    private IgnoredSecurity() {}

    /** @param clients the broker's listeners; none if the node is only a controller */
    static void refuse(ConfigReader reader, List<Listener> clients) {
        OwnPorts ports = OwnPorts.read(reader, clients);
        IdleSafeguards idle = new IdleSafeguards(reader, ports);
        UnreadSafeguards unread = new UnreadSafeguards(reader, ports);
        new TreeMap<>(reader.all())
                .forEach((key, value) -> swallowed(value)
                        .or(() -> miscased(key))
                        .or(() -> isRead(reader, key)
                                ? idle.problem(key, value)
                                // The reader itself refuses a key with a slip.
                                : unread.problem(key, value)
                                        .filter(any -> KnownKeys.contains(key)
                                                || KnownKeys.closest(key).isEmpty()))
                        .ifPresent(problem -> reader.refuse(key, problem)));
        refuseUnmappedQuorum(reader, ports);
        reader.cancelled().forEach(reader::problem);
    }

    private static Optional<String> swallowed(String value) {
        for (Matcher found = INSIDE.matcher(value); found.find(); ) {
            String key = Safeguards.dotted(found.group(1).toLowerCase(Locale.ROOT));
            if (Safeguards.asks(key, found.group(2))) {
                return Optional.of("its value contains " + key + ", which would be ignored; give that key a line of its"
                        + " own, after one that does not end with a backslash");
            }
        }
        return Optional.empty();
    }

    private static Optional<String> miscased(String key) {
        String own = ListenerKeys.general(key);
        return SecurityKeys.find(key).isPresent()
                        && MECHANISM.matcher(own).matches()
                        && !own.equals(own.toLowerCase(Locale.ROOT))
                ? Optional.of("the key would be ignored; did you mean " + key.toLowerCase(Locale.ROOT) + "?")
                : Optional.empty();
    }

    /** Any word in front of a key of SASL looks like a mechanism, but only one that exists makes it a known key. */
    private static boolean isRead(ConfigReader reader, String key) {
        String own = ListenerKeys.general(key);
        if (own.equals(Safeguards.general(key))) {
            return KnownKeys.contains(key);
        }
        String mechanism = own.substring(0, own.indexOf('.')).toUpperCase(Locale.ROOT);
        return !own.equals(key)
                && (MECHANISM.matcher(own).matches()
                        || reader.all().entrySet().stream()
                                .anyMatch(entry -> entry.getKey().endsWith("sasl.enabled.mechanisms")
                                        && entry.getValue().contains(mechanism)));
    }

    /** The controllers' port is plain unless its name has an entry in the map. */
    private static void refuseUnmappedQuorum(ConfigReader reader, OwnPorts ports) {
        if (!ports.known() || ports.mapped().isEmpty()) {
            return;
        }
        for (String name : ports.quorumNames()) {
            if (!ports.mapped().containsKey(name) && Safeguards.asks("inter.broker.listener.name", name)) {
                reader.problem(Safeguards.PROTOCOLS + " has no entry for " + name
                        + ", so the controllers' port would be plain; add " + name + ":SSL");
            }
        }
        if (ports.quorumNames().isEmpty()
                && ports.mapped().getOrDefault("CONTROLLER", SecurityProtocol.PLAINTEXT) != SecurityProtocol.PLAINTEXT
                && !ports.byName().containsKey("controller")) {
            reader.problem("controller.listener.names is missing, so the controllers' port would be plain although "
                    + Safeguards.PROTOCOLS + " secures CONTROLLER; set it to CONTROLLER");
        }
    }

    /**
     * Refuses the addresses that a controller would ignore.
     *
     * @param bindHost the host on which it listens
     * @param alone true if the node has no broker, whose listeners obey the list of allowed addresses
     */
    static void refuseWiderQuorum(ConfigReader reader, String bindHost, boolean alone, SecurityConfig security) {
        String asked = Listeners.controllerHost(reader);
        if (!OwnPorts.isWithin(bindHost, asked)) {
            reader.problem("listeners: the controller would listen on " + bindHost + ", its host in"
                    + " controller.quorum.voters, and not only on " + asked + "; give both keys the same host");
        }
        for (String key : List.of(Safeguards.PER_ADDRESS, Safeguards.PER_ADDRESS + ".overrides")) {
            if (alone
                    && Safeguards.asks(key, reader.peek(key))
                    && security.quorumListener().isEmpty()
                    && !Loopback.is(bindHost)) {
                reader.refuse(
                        key,
                        "the controllers' port has no list of allowed addresses; set the key only for brokers, and"
                                + " protect that port with a firewall or with certificates");
            }
        }
    }
}
