package io.tidemark.server;

import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.PasswordWatch;
import io.tidemark.broker.net.TlsEngines;
import io.tidemark.broker.net.peer.PeerSecurity;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.login.ListenerValues;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.broker.security.login.Principals;
import io.tidemark.config.ConfigException;
import io.tidemark.config.Listener;
import io.tidemark.config.Listeners;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.CertificateMetrics;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.NodeName;
import io.tidemark.tls.NodeRights;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Creates the certificates, engines and logins of a broker's listeners from its file, and closes them (U1.1). */
final class SecuredListeners implements MetricSource {
    private static final String CLIENT_AUTH = "ssl.client.auth";

    private final SecurityConfig config;
    private final Optional<Certificates> nodes;
    private final Supplier<ClusterImage> image;
    private final ListenerSecurity.Deadlines deadlines;
    private final AuditLog audit;
    private final Map<String, ListenerSecurity> listeners = new HashMap<>();
    private final List<Certificates> certificates = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private PeerSecurity peers = PeerSecurity.PLAINTEXT;

    /**
     * Reads key stores and logs in to Kerberos, so it blocks. Throws ConfigException with the problems of all listeners.
     *
     * @param nodes the certificates for the controllers' port; empty if that port is plain
     * @param image returns the newest metadata, once clients connect
     */
    SecuredListeners(
            Listeners all,
            SecurityConfig config,
            Optional<Certificates> nodes,
            Supplier<ClusterImage> image,
            ListenerSecurity.Deadlines deadlines,
            AuditLog audit) {
        this.audit = audit;
        this.config = config;
        this.nodes = nodes;
        this.image = image;
        this.deadlines = deadlines;
        for (Listener listener : all.bound()) {
            ListenerSecurity security =
                    attempt(listener, () -> secure(listener, listener.name().equals(all.interBrokerName())));
            if (security != null) {
                listeners.put(listener.name(), security);
            }
        }
        if (!problems.isEmpty()) {
            close();
            throw new ConfigException("listeners (docs/operating/own-certificates.md)", List.copyOf(problems));
        }
    }

    /** Returns null if the step fails, and notes why. */
    private <T> T attempt(Listener listener, Supplier<T> step) {
        List<String> reasons;
        try {
            return step.get();
        } catch (ConfigException e) {
            reasons = e.problems();
        } catch (RuntimeException e) {
            reasons = List.of(Logins.inWords(e));
        }
        reasons.forEach(reason -> problems.add("the listener " + listener.name() + ": " + reason));
        return null;
    }

    /** Returns null for a plain listener. */
    private ListenerSecurity secure(Listener listener, boolean interBroker) {
        Map<String, String> keys = config.ofListener(listener.name());
        boolean encrypted = listener.protocol().encrypted();
        boolean logsIn = listener.protocol().logsIn();
        if (!encrypted
                && !logsIn
                && keys.getOrDefault("principal.builder.class", "").isEmpty()) {
            return null;
        }
        ListenerValues values = ListenerValues.of(listener.name(), listener.protocol(), config);
        Principals principals = new Principals(values);
        TlsEngines tls = encrypted ? attempt(listener, () -> engines(listener, keys, interBroker)) : null;
        Logins logins = logsIn
                ? attempt(
                        listener,
                        () -> kept(Logins.ofClients(
                                values, principals, () -> image.get().access())))
                : null;
        if (interBroker) {
            peers = new PeerSecurity(tls, logsIn ? kept(Logins.ofThisBroker(values)) : null);
        }
        return new ListenerSecurity(
                values,
                principals,
                tls,
                logins,
                interBroker,
                interBroker && tls != null
                        ? ofANode(tls.certificates()).and(withRole(tls.certificates(), keys))
                        : chain -> false,
                () -> !image.get().isEmpty(),
                deadlines,
                audit);
    }

    private TlsEngines engines(Listener listener, Map<String, String> keys, boolean interBroker) {
        // U1.5: as in Kafka, the general key does not apply to SASL_SSL.
        if (listener.protocol().logsIn()
                && !config.values().containsKey(SecurityConfig.prefix(listener.name()) + CLIENT_AUTH)) {
            keys.remove(CLIENT_AUTH);
        }
        Certificates own = Certificates.open(listener.name(), keys);
        if (interBroker) {
            own.requireOwnTrust();
        }
        TlsEngines engines = new TlsEngines(own, keys);
        closers.add(engines::close);
        certificates.add(own);
        own.watch();
        return engines;
    }

    /**
     * A listener that clients share with brokers may trust an issuer of clients, whose certificates must not name roles
     * (U4.1). The controllers' port trusts only the nodes' issuer. Without any trust store the JDK would accept every public
     * issuer.
     */
    private Predicate<X509Certificate[]> ofANode(Certificates listener) {
        return nodes.isPresent()
                ? nodes.get()::trusts
                : chain -> listener.material().ownTrust();
    }

    /**
     * Certificates that were made for Kafka may look like roles by chance, as those of the hosts broker-1 and controller-1
     * do. So their names count only if this broker's own certificate names it, and a super user stays one (U4.12).
     */
    private static Predicate<X509Certificate[]> withRole(Certificates listener, Map<String, String> keys) {
        if (SecurityConfig.isStrict(keys)) {
            return chain -> true;
        }
        NodeName self = new NodeName(NodeName.Role.BROKER, keys.getOrDefault("node.id", keys.get("broker.id")));
        NodeRights rights = new NodeRights(keys);
        return chain -> listener.own() != null
                && NodeName.of(listener.own(), keys.get("ssl.principal.mapping.rules"))
                        .equals(Optional.of(self))
                && !rights.isSuperUser(chain[0]);
    }

    private Logins kept(Logins logins) {
        closers.add(logins::close);
        return logins;
    }

    /** Returns the security of a listener; empty if it is plain. */
    Optional<ListenerSecurity> of(String listener) {
        return Optional.ofNullable(listeners.get(listener));
    }

    /** Returns the security of connections to other brokers. */
    PeerSecurity peers() {
        return peers;
    }

    /** See {@link PasswordWatch#follow}. */
    void follow(AccessState access, Predicate<Caller> mayReplicate) {
        listeners.values().forEach(listener -> listener.passwords().follow(access, mayReplicate));
    }

    List<HealthFinding> warnings() {
        return certificates.stream()
                .flatMap(one -> new CertificateMetrics(one).warnings().stream())
                .toList();
    }

    @Override
    public void collect(MetricSink sink) {
        listeners.values().forEach(listener -> listener.metrics().collect(sink));
        certificates.forEach(one -> new CertificateMetrics(one).collect(sink));
    }

    void close() {
        closers.forEach(Runnable::run);
        closers.clear();
    }
}
