package io.tidemark.node;

import io.tidemark.config.ProtectionConfig;
import io.tidemark.config.Protections;
import io.tidemark.config.Protections.Guard;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tells from the metadata which protections a node must have, if its directories have no {@link SecuredMark} (U4.14).
 * Each method returns why the node must not start, or nothing.
 */
public final class ClusterProtections {
    /** A broker registers its {@link Protections} under this key, among the values of its file. */
    public static final String KEY = "protections";

    /** The listeners that {@code tidemark cluster secure} gives a broker. */
    private static final List<String> OF_SECURE = List.of("CLIENTS", "NODES", "CERTIFICATES");

    private static final Protections AUTHORIZER = new Protections(true, false, Map.of());

    private ClusterProtections() {}

    /** Returns the value of {@link #KEY}. */
    public static String registered(Protections has) {
        return String.join("; ", has.entries());
    }

    /** Applies to every start of a broker, also with a note. */
    public static Optional<String> ofAcls(ClusterImage image, ProtectionConfig node) {
        return image.access().acls().isEmpty() ? Optional.empty() : node.refusal(AUTHORIZER, "the cluster has ACLs");
    }

    /**
     * Compares a broker with its own last registration, and a new one with the cluster's latest.
     *
     * @param isNew true if the broker's directories have never been in service
     */
    public static Optional<String> ofBroker(ClusterImage image, int id, boolean isNew, ProtectionConfig node) {
        return Optional.ofNullable(isNew ? null : image.broker(id))
                .or(() -> image.brokers().values().stream().max(Comparator.comparingLong(BrokerState::epoch)))
                .flatMap(broker -> node.refusal(of(broker, image.access(), node.has()), evidence(broker)))
                .or(() -> ofAcls(image, node));
    }

    /** A broker's registration tells only whether the controllers' port had TLS. */
    public static Optional<String> ofController(ClusterImage image, ProtectionConfig node) {
        return image.brokers().values().stream()
                .filter(broker -> of(broker, image.access(), node.has()).controllers())
                .findFirst()
                .flatMap(broker -> node.refusal(new Protections(false, true, Map.of()), evidence(broker)));
    }

    private static String evidence(BrokerState broker) {
        return "the cluster is secured, as the metadata of broker " + broker.id() + " shows";
    }

    /** Returns the protections that a registered broker had. */
    static Protections of(BrokerState broker, AccessState access, Protections now) {
        String registered = broker.fileDefaults().values().get(KEY);
        if (registered != null) {
            return Protections.parse(registered);
        }
        List<String> names = Endpoint.listeners(broker.endpoints()).stream()
                .map(Endpoint::listener)
                .toList();
        boolean bySecure = names.containsAll(OF_SECURE);
        Map<String, Set<Guard>> listeners = new TreeMap<>();
        for (String name : names) {
            boolean complete = bySecure && OF_SECURE.contains(name);
            listeners.put(name, complete ? Guard.of(SecurityProtocol.SASL_SSL) : guess(name, access, now));
        }
        return new Protections(bySecure || !access.acls().isEmpty(), bySecure, listeners);
    }

    /**
     * An earlier release has registered only the name of a listener. One that the node still has counts as unchanged,
     * unless the cluster has users who could log in nowhere.
     */
    private static Set<Guard> guess(String name, AccessState access, Protections now) {
        for (SecurityProtocol protocol : SecurityProtocol.values()) {
            if (protocol.name().equals(name)) {
                return Guard.of(protocol);
            }
        }
        boolean users = !access.credentials().isEmpty();
        boolean hadLogin = now.listeners().containsKey(name)
                ? users && !now.ofSomeListener().contains(Guard.LOGIN)
                : users || !access.acls().isEmpty();
        return hadLogin ? Set.of(Guard.LOGIN) : Set.of();
    }
}
