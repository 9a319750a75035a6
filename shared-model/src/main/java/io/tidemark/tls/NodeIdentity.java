package io.tidemark.tls;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.tidemark.config.ConfigException;
import io.tidemark.config.NodeRole;
import io.tidemark.config.SecurityConfig;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The certificate with which a node or an operator appears on the controllers' port, and the check of its peers there
 * (U4.1, U4.2).
 */
public final class NodeIdentity implements AutoCloseable {
    /** Time between two checks of the live connections, milliseconds. */
    private static final long CHECK_MS = 1_000;

    private final Certificates certificates;
    private final PeerTrust trust;
    private final NodeName name;
    /** Starts its thread only for a node. */
    private final ScheduledExecutorService checker = Executors.newSingleThreadScheduledExecutor(
            new ThreadFactoryBuilder().setDaemon(true).setNameFormat("peers").build());

    /**
     * Throws ConfigException if a store is missing or the certificate needs a role and names none.
     *
     * @param keys those from which {@code certificates} were opened
     */
    public NodeIdentity(Certificates certificates, Map<String, String> keys) {
        this.certificates = certificates;
        this.trust = new PeerTrust(certificates, keys);
        if (certificates.own() == null) {
            throw refusal("ssl.keystore.location is missing: the controllers' port accepts only callers with a"
                    + " certificate of the nodes' issuer");
        }
        if (!certificates.material().ownTrust()) {
            throw refusal("ssl.truststore.location is missing: it must hold the nodes' issuer and no other, since"
                    + " every issuer in it can create controllers");
        }
        try {
            this.name = trust.name(certificates.own());
        } catch (CertificateException e) {
            throw refusal(e.getMessage());
        }
    }

    /**
     * Opens a node's certificate and follows its renewals until {@link #close}; empty if the controllers' port is
     * plain. Throws ConfigException if a strict node's certificate does not name it. A node with both roles is controller-N.
     */
    public static Optional<NodeIdentity> ofNode(SecurityConfig security, int nodeId, Set<NodeRole> roles) {
        NodeName.Role role = roles.contains(NodeRole.CONTROLLER) ? NodeName.Role.CONTROLLER : NodeName.Role.BROKER;
        return security.quorumListener().map(listener -> {
            Map<String, String> keys = security.ofListener(listener);
            NodeIdentity identity = new NodeIdentity(Certificates.open(listener, keys), keys);
            identity.serveAs(new NodeName(role, Integer.toString(nodeId)));
            return identity;
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // close() ends the task, and it throws nothing
    private void serveAs(NodeName expected) {
        if (trust.rights().strict() && !name.equals(expected)) {
            throw refusal("the certificate names " + name + ", but this node is " + expected
                    + " (process.roles, node.id); set " + SecurityConfig.prefix(certificates.listener())
                    + "ssl.keystore.location to a certificate for " + expected);
        }
        certificates.requireOwnTrust();
        certificates.watch();
        checker.scheduleWithFixedDelay(trust::endLapsed, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private ConfigException refusal(String reason) {
        return new ConfigException("TLS of " + certificates.listener(), List.of(reason));
    }

    public Certificates certificates() {
        return certificates;
    }

    public PeerTrust trust() {
        return trust;
    }

    @Override
    public void close() {
        checker.shutdownNow();
        certificates.close();
    }

    @Override
    public String toString() {
        return name.toString();
    }
}
