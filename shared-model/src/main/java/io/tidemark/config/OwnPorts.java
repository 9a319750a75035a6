package io.tidemark.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The security protocols of a node's ports. {@link IgnoredSecurity} compares the other settings with them, to find
 * those that would have no effect.
 *
 * @param clients the broker's listeners; none if the node is only a controller
 * @param quorum the protocol of the controllers' port
 * @param quorumNames the names of that port
 * @param mapped the file's own {@code listener.security.protocol.map}, which may name listeners of other nodes
 * @param known false if the listeners are invalid. Their problem is then the only one that is reported about them.
 */
record OwnPorts(
        List<Listener> clients,
        SecurityProtocol quorum,
        Set<String> quorumNames,
        Map<String, SecurityProtocol> mapped,
        boolean known) {

    static OwnPorts read(ConfigReader reader, List<Listener> clients) {
        // The refusal of SASL on the controllers' port asks for SSL there.
        boolean tls = Listeners.securedControllers(reader).isPresent() || Listeners.controllersLogIn(reader);
        return new OwnPorts(
                clients,
                tls ? SecurityProtocol.SSL : SecurityProtocol.PLAINTEXT,
                Listeners.controllers(reader),
                reader.has(Safeguards.PROTOCOLS) ? Listeners.protocols(reader) : Map.of(),
                !reader.isInvalid("listeners") && !reader.isInvalid(Safeguards.PROTOCOLS));
    }

    /** Returns the protocols of this node's ports by their names in lower case, as keys have them. */
    Map<String, SecurityProtocol> byName() {
        Map<String, SecurityProtocol> all = new HashMap<>();
        quorumNames.forEach(name -> all.put(name.toLowerCase(Locale.ROOT), quorum));
        clients.forEach(listener -> all.put(listener.name().toLowerCase(Locale.ROOT), listener.protocol()));
        return all;
    }

    /**
     * True if a port has such a protocol. A controller's file may hold keys for the brokers, so there the listeners of
     * the map count too, and all protocols if the file has no map.
     */
    boolean offer(Predicate<SecurityProtocol> wanted) {
        return !known
                || wanted.test(quorum)
                || clients.stream().map(Listener::protocol).anyMatch(wanted)
                || clients.isEmpty()
                        && (mapped.isEmpty() || mapped.values().stream().anyMatch(wanted));
    }

    /** Like {@link #offer}, but on a broker the controllers' port does not count. */
    boolean offerClients(Predicate<SecurityProtocol> wanted) {
        return clients.isEmpty() || !known
                ? offer(wanted)
                : clients.stream().map(Listener::protocol).anyMatch(wanted);
    }

    /**
     * True if a socket that is bound to {@code host} can be reached only where one that is bound to {@code limit} can.
     */
    static boolean isWithin(String host, String limit) {
        if (Safeguards.isEverywhere(limit) || host.equalsIgnoreCase(limit) || Loopback.is(host)) {
            return true;
        }
        try {
            return !Safeguards.isEverywhere(host)
                    && !Collections.disjoint(
                            Arrays.asList(InetAddress.getAllByName(host)),
                            Arrays.asList(InetAddress.getAllByName(limit)));
        } catch (UnknownHostException e) {
            // Containers get their names late, and two such names may be those of one address.
            return !Loopback.is(limit);
        }
    }
}
