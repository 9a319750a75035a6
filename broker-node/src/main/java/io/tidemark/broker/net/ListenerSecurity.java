package io.tidemark.broker.net;

import io.tidemark.broker.security.access.AuditEvent;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.login.ListenerValues;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.broker.security.login.Principals;
import io.tidemark.node.MetricSource;
import io.tidemark.tls.NodeName;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Holds what all connections of a listener share for their encryption and authentication (U1.1). Thread-safe. */
public final class ListenerSecurity {
    /**
     * The time that a new connection has, counted from its acceptance (U1.7).
     *
     * @param handshakeMs until the end of the TLS handshake
     * @param loginMs until the end of the login; also the time for logging in again
     */
    public record Deadlines(long handshakeMs, long loginMs) {
        public static final Deadlines USUAL = new Deadlines(10_000, 30_000);
    }

    final ListenerValues values;
    final Principals principals;

    /** Null without TLS. */
    final TlsEngines tls;

    /** Null without SASL. */
    final Logins logins;

    final boolean interBroker;
    final Predicate<X509Certificate[]> ofANode;
    final BooleanSupplier knowsUsers;
    final Deadlines deadlines;
    final LoginCounts counts;
    final PasswordWatch passwords = new PasswordWatch();
    private final AuditLog audit;

    /**
     * Collects the parts of a listener.
     *
     * @param tls null without TLS
     * @param logins null without SASL
     * @param interBroker true if certificates name the roles of nodes here (U4.5)
     * @param ofANode true if the nodes' issuer has signed the chain
     * @param knowsUsers false until the broker has metadata. A refused login is final for a client, so until then
     *     connections are closed without an answer, and clients retry.
     */
    public ListenerSecurity(
            ListenerValues values,
            Principals principals,
            TlsEngines tls,
            Logins logins,
            boolean interBroker,
            Predicate<X509Certificate[]> ofANode,
            BooleanSupplier knowsUsers,
            Deadlines deadlines,
            AuditLog audit) {
        this.audit = audit;
        this.values = values;
        this.principals = principals;
        this.tls = tls;
        this.logins = logins;
        this.interBroker = interBroker;
        this.ofANode = ofANode;
        this.knowsUsers = knowsUsers;
        this.deadlines = deadlines;
        this.counts = new LoginCounts(values.name());
    }

    /** Tells the audit log of a login, which has failed if the principal is null. */
    public void noteLogin(KafkaPrincipal principal, InetAddress address, String client, String detail) {
        audit.login(AuditEvent.Who.of(principal, address, client), values.name(), detail);
    }

    public MetricSource metrics() {
        return counts;
    }

    public PasswordWatch passwords() {
        return passwords;
    }

    public Principals principals() {
        return principals;
    }

    /** Empty without SASL. */
    public Optional<Logins> logins() {
        return Optional.ofNullable(logins);
    }

    public List<String> mechanisms() {
        return values.mechanisms();
    }

    /** Empty without TLS. */
    public Optional<TlsEngines> tls() {
        return Optional.ofNullable(tls);
    }

    /** Returns null unless the nodes' issuer has given the client a role (U4.5). */
    public NodeName node(SSLSession session) {
        X509Certificate[] chain = PeerCertificates.chain(session);
        return chain.length == 0 || !interBroker
                ? null
                : NodeName.of(chain[0], values.text("ssl.principal.mapping.rules"))
                        .filter(name -> ofANode.test(chain))
                        .orElse(null);
    }
}
